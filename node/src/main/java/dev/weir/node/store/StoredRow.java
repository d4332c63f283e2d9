package dev.weir.node.store;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/**
 * A row of the messages table: a message or an orphan edit. An orphan edit is a body without an
 * author, left by editing a deleted message.
 *
 * @param orphanEditMicros the edit time, if the row is an orphan edit
 */
record StoredRow(MessageId id, Optional<Message> message, OptionalLong orphanEditMicros) {

  /** The columns that {@link #of} expects, in order. */
  static final String COLUMNS = "message_id, author_id, body";

  /** Decodes raw bytes, which avoids the driver's codec lookup for each value. */
  static StoredRow of(Row row) {
    MessageId id = new MessageId(number(row.getBytesUnsafe(0)));
    ByteBuffer author = row.getBytesUnsafe(1);
    ByteBuffer cell = row.getBytesUnsafe(2);
    if (cell == null) {
      return new StoredRow(id, Optional.empty(), OptionalLong.empty());
    }
    BodyCell.Fields fields = BodyCell.read(cell);
    if (author == null) {
      return new StoredRow(id, Optional.empty(), fields.editedAtMicros());
    }
    Message message = new Message(id, number(author), fields.body(), fields.editedAt());
    return new StoredRow(id, Optional.of(message), OptionalLong.empty());
  }

  private static long number(@Nullable ByteBuffer cell) {
    return requireNonNull(cell).getLong(cell.position());
  }
}
