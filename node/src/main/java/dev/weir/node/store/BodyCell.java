package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.data.UdtValue;
import com.datastax.oss.driver.api.core.type.UserDefinedType;
import dev.weir.messages.Body;
import dev.weir.messages.Payload;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Codec of the {@code body} column, which holds content, payload and last edit time in one cell.
 */
record BodyCell(UserDefinedType type) {

  private static final int CONTENT = 0;
  private static final int PAYLOAD = 1;
  private static final int EDITED_AT = 2;

  /** Returns the codec for the statement's {@code body} bind marker. */
  static BodyCell of(PreparedStatement statement) {
    return new BodyCell((UserDefinedType) statement.getVariableDefinitions().get("body").getType());
  }

  /** Encodes an unedited body; the edit time stays null. */
  UdtValue appended(Body body) {
    return type.newValue()
        .setString(CONTENT, body.content())
        .setByteBuffer(PAYLOAD, body.payload().view());
  }

  UdtValue edited(Body body, long atMicros) {
    return appended(body).setLong(EDITED_AT, atMicros);
  }

  /** A decoded cell. */
  record Fields(Body body, OptionalLong editedAtMicros) {

    Optional<Instant> editedAt() {
      return editedAtMicros.isPresent()
          ? Optional.of(Instant.EPOCH.plus(editedAtMicros.getAsLong(), ChronoUnit.MICROS))
          : Optional.empty();
    }
  }

  /**
   * Decodes a cell. Each field follows its length, which is negative for null; trailing fields may
   * be missing. The driver's decoder looks up a codec for every row, which would dominate the cost
   * of a page.
   */
  static Fields read(ByteBuffer cell) {
    ByteBuffer rest = cell.slice();
    Payload content = bytes(rest);
    Payload payload = bytes(rest);
    return new Fields(
        Body.ofUtf8(content, payload),
        length(rest) == Long.BYTES ? OptionalLong.of(rest.getLong()) : OptionalLong.empty());
  }

  private static Payload bytes(ByteBuffer rest) {
    int length = length(rest);
    if (length <= 0) {
      return Payload.EMPTY;
    }
    Payload bytes = Payload.of(rest.slice(rest.position(), length));
    rest.position(rest.position() + length);
    return bytes;
  }

  private static int length(ByteBuffer rest) {
    return rest.hasRemaining() ? rest.getInt() : -1;
  }
}
