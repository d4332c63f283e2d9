package dev.weir.node.copy.messages;

import com.datastax.oss.driver.api.core.type.DataTypes;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.node.copy.messages.MessageMapping.Field;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.topology.ChannelId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.StringJoiner;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.databind.json.JsonMapper;

/** Translates between the source's primary keys and Weir's channels and ids, in both directions. */
final class RowKeys {

  private static final long IDS_PER_MILLI = 1L << 22;

  private final String tableName;
  private final List<Column> partitionKey;
  private final Column channel;
  private final Column id;

  /** Added to an id of the source, it gives Weir's id of the same time. */
  private final long idOffset;

  RowKeys(MessageColumns columns, MessageMapping mapping) {
    tableName = columns.tableName();
    partitionKey = columns.table().partitionKey();
    channel = columns.of(Field.CHANNEL).orElseThrow();
    id = columns.of(Field.ID).orElseThrow();
    idOffset = (mapping.epochMillis() - MessageId.EPOCH_MILLIS) * IDS_PER_MILLI;
  }

  /** Weir's number for a channel or an author: an integer itself, or the hash of a name. */
  static long number(Column column, ByteBuffer value) {
    if (isKeptAsNumber(column, value)) {
      return value.getLong(value.position());
    }
    return column.type().equals(DataTypes.INT) && value.hasRemaining()
        ? value.getInt(value.position())
        : ChannelId.stableId(JsonValues.text(column.type(), value));
  }

  /** Whether {@link #number} is the value itself, so that the payload need not repeat it. */
  static boolean isKeptAsNumber(Column column, ByteBuffer value) {
    return column.type().equals(DataTypes.BIGINT) && value.hasRemaining();
  }

  boolean keepsIds() {
    return idOffset == 0;
  }

  ChannelId channelOf(List<ByteBuffer> partition) {
    return new ChannelId(number(channel, partition.get(channel.index())));
  }

  /** Returns the key of the row that a prefix names; empty if it names a whole partition. */
  Optional<RowKey> of(KeyPrefix prefix) {
    List<ByteBuffer> values = prefix.values();
    if (values.size() == partitionKey.size()) {
      return Optional.empty();
    }
    List<ByteBuffer> partition = values.subList(0, partitionKey.size());
    return Optional.of(new RowKey(channelOf(partition), partition, values.getLast()));
  }

  /** Returns a row's message id; empty unless the id dates from 1970 to 2084. */
  Optional<MessageId> idOf(RowKey key) {
    if (key.id().remaining() != Long.BYTES) {
      return Optional.empty();
    }
    try {
      long value = Math.addExact(key.id().getLong(key.id().position()), idOffset);
      return Optional.of(new MessageId(value)).filter(MessageId::isValid);
    } catch (ArithmeticException _) {
      return Optional.empty();
    }
  }

  /**
   * The row that a message was copied from, by the start of its payload. Empty for a message that
   * another writer stored.
   */
  Optional<RowKey> origin(ChannelId in, Message message) {
    try (JsonParser json = JsonMapper.shared().createParser(message.body().payload().toBytes())) {
      if (json.nextToken() != JsonToken.START_OBJECT
          || !tableName.equals(json.nextName())
          || json.nextToken() != JsonToken.START_OBJECT) {
        return Optional.empty();
      }
      List<ByteBuffer> partition = new ArrayList<>();
      String name = json.nextName();
      for (Column column : partitionKey) {
        if (column.name().equals(name)) {
          json.nextToken();
          partition.add(JsonValues.parse(column.type(), json.getString()));
          name = json.nextName();
        } else if (column.equals(channel) && column.type().equals(DataTypes.BIGINT)) {
          partition.add(serialized(in.value()));
        } else {
          return Optional.empty();
        }
      }
      ByteBuffer sourceId = serialized(Math.subtractExact(message.id().value(), idOffset));
      return Optional.of(new RowKey(channelOf(partition), partition, sourceId))
          .filter(key -> key.channel().equals(in));
    } catch (RuntimeException _) {
      // A payload may hold any bytes, and each type's parser has its own exception.
      return Optional.empty();
    }
  }

  private static ByteBuffer serialized(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, value);
  }

  /** Names a row: {@code channel_id = 42, bucket = 7, message_id = 1174…}. */
  String describe(RowKey key) {
    StringJoiner all = new StringJoiner(", ");
    for (Column column : partitionKey) {
      all.add(describe(column, key.partition().get(column.index())));
    }
    return all.add(describe(id, key.id())).toString();
  }

  private static String describe(Column column, ByteBuffer value) {
    return column.name() + " = " + JsonValues.text(column.type(), value);
  }
}
