package dev.weir.node.copy.rows.transfer;

import static java.util.stream.Collectors.joining;

import com.datastax.oss.driver.api.core.ProtocolVersion;
import com.datastax.oss.driver.api.core.data.ByteUtils;
import com.datastax.oss.driver.api.core.type.codec.TypeCodec;
import com.datastax.oss.driver.api.core.type.codec.registry.CodecRegistry;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.read.Cell;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.TableShape;
import dev.weir.node.copy.rows.transfer.RowDifference.Mismatch;
import java.nio.ByteBuffer;
import java.util.stream.IntStream;

/** Describes a difference by its key and columns. It shows no other values. */
final class DifferenceText {
  private static final int MAX_KEY_VALUE_LENGTH = 80;
  private static final int MAX_COLUMNS = 5;

  private DifferenceText() {}

  static String of(TableShape shape, RowDifference difference) {
    return of(shape, difference.row().key()) + ": " + what(difference);
  }

  static String of(TableShape shape, KeyPrefix key) {
    return IntStream.range(0, key.values().size())
        .mapToObj(i -> condition(shape.columns().get(i), key.values().get(i)))
        .collect(joining(" AND "));
  }

  private static String what(RowDifference difference) {
    if (!difference.row().isStatic() && difference.source() == null) {
      return "only the target has the row";
    }
    if (!difference.row().isStatic() && difference.target() == null) {
      return "the target lacks the row";
    }
    return difference.mismatches().stream()
        .map(DifferenceText::what)
        .distinct()
        .limit(MAX_COLUMNS)
        .collect(joining("; "));
  }

  private static String what(Mismatch mismatch) {
    Column column = mismatch.either().column();
    Cell source = mismatch.source();
    Cell target = mismatch.target();
    String cell = (column.kind().hasElements() ? "an element of " : "") + column.name();
    if (column.kind() == Column.Kind.LIST) {
      return "the list " + column.name() + " differs";
    } else if (source == null) {
      return "only the target has " + cell;
    } else if (target == null) {
      return "the target lacks " + cell;
    } else if (!source.value().equals(target.value())) {
      return cell + " has another value";
    } else if (Math.abs(source.expiry() - target.expiry())
        > RowDifference.EXPIRY_TOLERANCE_SECONDS) {
      return cell + " has another TTL";
    }
    return cell + " has another write time";
  }

  private static String condition(Column column, ByteBuffer value) {
    String literal = literal(column, value);
    return column.name()
        + " = "
        + (literal.length() > MAX_KEY_VALUE_LENGTH
            ? literal.substring(0, MAX_KEY_VALUE_LENGTH) + "..."
            : literal);
  }

  private static String literal(Column column, ByteBuffer value) {
    try {
      TypeCodec<Object> codec = CodecRegistry.DEFAULT.codecFor(column.type());
      return codec.format(codec.decode(value.duplicate(), ProtocolVersion.V4));
    } catch (RuntimeException _) {
      // The driver has no codec for custom types, and refuses some values that a database takes.
      return String.valueOf(ByteUtils.toHexString(value));
    }
  }
}
