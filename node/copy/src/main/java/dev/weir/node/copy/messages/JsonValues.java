package dev.weir.node.copy.messages;

import static com.datastax.oss.driver.api.core.ProtocolVersion.V4;
import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.type.DataType;
import com.datastax.oss.driver.api.core.type.DataTypes;
import com.datastax.oss.driver.api.core.type.ListType;
import com.datastax.oss.driver.api.core.type.MapType;
import com.datastax.oss.driver.api.core.type.SetType;
import com.datastax.oss.driver.api.core.type.TupleType;
import com.datastax.oss.driver.api.core.type.UserDefinedType;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.TypeCodecs;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.LocalDate;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Map;
import java.util.StringJoiner;
import java.util.UUID;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;

/**
 * Writes serialized CQL values as JSON. The form is stored in payloads and compared byte by byte,
 * so it must never change.
 */
final class JsonValues {

  /** Types whose JSON form is the string of the driver's value. */
  private static final Map<DataType, TypeCodec<?>> STRINGS =
      Map.of(
          DataTypes.BIGINT, TypeCodecs.BIGINT,
          DataTypes.VARINT, TypeCodecs.VARINT,
          DataTypes.DECIMAL, TypeCodecs.DECIMAL,
          DataTypes.UUID, TypeCodecs.UUID,
          DataTypes.TIMEUUID, TypeCodecs.UUID,
          DataTypes.TIMESTAMP, TypeCodecs.TIMESTAMP,
          DataTypes.DATE, TypeCodecs.DATE,
          DataTypes.TIME, TypeCodecs.TIME);

  /** Types whose JSON form is that string without quotes. */
  private static final Map<DataType, TypeCodec<?>> LITERALS =
      Map.of(
          DataTypes.BOOLEAN, TypeCodecs.BOOLEAN,
          DataTypes.TINYINT, TypeCodecs.TINYINT,
          DataTypes.SMALLINT, TypeCodecs.SMALLINT,
          DataTypes.INT, TypeCodecs.INT,
          DataTypes.FLOAT, TypeCodecs.FLOAT,
          DataTypes.DOUBLE, TypeCodecs.DOUBLE);

  /** The types that {@link #parse} reads back. */
  private static final Map<DataType, Function<String, @Nullable ByteBuffer>> KEYS =
      Map.of(
          DataTypes.TEXT, text -> TypeCodecs.TEXT.encode(text, V4),
          DataTypes.ASCII, text -> TypeCodecs.TEXT.encode(text, V4),
          DataTypes.TINYINT, text -> TypeCodecs.TINYINT.encode(Byte.valueOf(text), V4),
          DataTypes.SMALLINT, text -> TypeCodecs.SMALLINT.encode(Short.valueOf(text), V4),
          DataTypes.INT, text -> TypeCodecs.INT.encode(Integer.valueOf(text), V4),
          DataTypes.BIGINT, text -> TypeCodecs.BIGINT.encode(Long.valueOf(text), V4),
          DataTypes.UUID, text -> TypeCodecs.UUID.encode(UUID.fromString(text), V4),
          DataTypes.TIMEUUID, text -> TypeCodecs.UUID.encode(UUID.fromString(text), V4),
          DataTypes.TIMESTAMP, text -> TypeCodecs.TIMESTAMP.encode(Instant.parse(text), V4),
          DataTypes.DATE, text -> TypeCodecs.DATE.encode(LocalDate.parse(text), V4));

  /** Databases accept some byte sequences as text that Java decodes to U+FFFD. */
  static final class MalformedText extends RuntimeException {
    private static final long serialVersionUID = 1;
  }

  private JsonValues() {}

  /** Throws {@link MalformedText} if decoding has replaced some of the bytes. */
  static void requireExact(String decoded, ByteBuffer utf8) {
    if (decoded.indexOf('\uFFFD') >= 0 && !StandardCharsets.UTF_8.encode(decoded).equals(utf8)) {
      throw new MalformedText();
    }
  }

  static void write(JsonGenerator json, DataType type, @Nullable ByteBuffer value) {
    if (value == null) {
      json.writeNull();
    } else if (!value.hasRemaining()) {
      // CQL allows a value of no bytes for most types, and tells it from null.
      json.writeString("");
    } else {
      ByteBuffer rest = value.slice();
      switch (type) {
        case ListType list -> elements(json, list.getElementType(), rest);
        case SetType set -> elements(json, set.getElementType(), rest);
        case MapType map -> entries(json, map, rest);
        case TupleType tuple -> components(json, tuple, rest);
        case UserDefinedType fields -> fields(json, fields, rest);
        default -> scalar(json, type, rest);
      }
    }
  }

  private static void scalar(JsonGenerator json, DataType type, ByteBuffer value) {
    String text = text(type, value);
    requireExact(text, value);
    if (LITERALS.containsKey(type) && !text.equals("NaN") && !text.endsWith("Infinity")) {
      json.writeRawValue(text);
    } else {
      json.writeString(text);
    }
  }

  /** The JSON form of a value that has no parts, without quotes or escapes. */
  static String text(DataType type, ByteBuffer value) {
    if (!value.hasRemaining()) {
      return "";
    }
    if (type.equals(DataTypes.TEXT) || type.equals(DataTypes.ASCII)) {
      // The driver's codec would throw for malformed text, even to name the row.
      return StandardCharsets.UTF_8.decode(value.slice()).toString();
    }
    TypeCodec<?> codec = STRINGS.getOrDefault(type, LITERALS.get(type));
    if (codec != null) {
      return String.valueOf(codec.decode(value.slice(), V4));
    }
    byte[] bytes = new byte[value.remaining()];
    value.slice().get(bytes);
    if (type.equals(DataTypes.INET)) {
      return address(bytes);
    }
    if (type.equals(DataTypes.DURATION)) {
      var duration = requireNonNull(TypeCodecs.DURATION.decode(value.slice(), V4));
      return "%smo%sd%sns"
          .formatted(duration.getMonths(), duration.getDays(), duration.getNanoseconds());
    }
    return Base64.getEncoder().encodeToString(bytes);
  }

  /**
   * Formats an {@code inet} value. Java's own classes would shorten an IPv4-mapped address to four
   * bytes.
   */
  private static String address(byte[] bytes) {
    if (bytes.length == 4) {
      StringJoiner parts = new StringJoiner(".");
      for (byte part : bytes) {
        parts.add(Integer.toString(Byte.toUnsignedInt(part)));
      }
      return parts.toString();
    }
    return HexFormat.of().formatHex(bytes).replaceAll("(.{4})(?!$)", "$1:");
  }

  private static void elements(JsonGenerator json, DataType type, ByteBuffer rest) {
    json.writeStartArray();
    for (int left = rest.getInt(); left > 0; left--) {
      write(json, type, next(rest));
    }
    json.writeEndArray();
  }

  private static void entries(JsonGenerator json, MapType type, ByteBuffer rest) {
    json.writeStartArray();
    for (int left = rest.getInt(); left > 0; left--) {
      json.writeStartArray();
      write(json, type.getKeyType(), next(rest));
      write(json, type.getValueType(), next(rest));
      json.writeEndArray();
    }
    json.writeEndArray();
  }

  private static void components(JsonGenerator json, TupleType type, ByteBuffer rest) {
    json.writeStartArray();
    for (DataType component : type.getComponentTypes()) {
      write(json, component, next(rest));
    }
    json.writeEndArray();
  }

  /** Leaves out null fields, so that a field added to the type changes no payload. */
  private static void fields(JsonGenerator json, UserDefinedType type, ByteBuffer rest) {
    json.writeStartObject();
    for (int i = 0; i < type.getFieldNames().size(); i++) {
      ByteBuffer value = next(rest);
      if (value != null) {
        json.writeName(type.getFieldNames().get(i).asInternal());
        write(json, type.getFieldTypes().get(i), value);
      }
    }
    if (rest.hasRemaining()) {
      throw new IllegalStateException(
          "the type %s has gained a field".formatted(type.getName().asInternal()));
    }
    json.writeEndObject();
  }

  /**
   * Reads the next length-prefixed element or field. Returns null for a negative length, or if no
   * bytes are left.
   */
  private static @Nullable ByteBuffer next(ByteBuffer rest) {
    int length = rest.hasRemaining() ? rest.getInt() : -1;
    if (length < 0) {
      return null;
    }
    ByteBuffer part = rest.slice(rest.position(), length);
    rest.position(rest.position() + length);
    return part;
  }

  static boolean canParse(DataType type) {
    return KEYS.containsKey(type);
  }

  /**
   * Reverses {@link #text}.
   *
   * @throws RuntimeException if the text is no value of the type
   */
  static ByteBuffer parse(DataType type, String text) {
    return text.isEmpty()
        ? ByteBuffer.allocate(0)
        : requireNonNull(requireNonNull(KEYS.get(type)).apply(text));
  }
}
