package dev.weir.node.copy.messages;

import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.topology.ChannelId;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The primary key of a row in the source, with the channel that it belongs to.
 *
 * @param partition the partition key, serialized
 * @param id serialized; it may be no valid id of Weir
 */
record RowKey(ChannelId channel, List<ByteBuffer> partition, ByteBuffer id) {

  KeyPrefix toPrefix() {
    List<ByteBuffer> values = new ArrayList<>(partition);
    values.add(id);
    return new KeyPrefix(values);
  }

  /** An equal key that shares no memory with the page that it was read from. */
  RowKey detached() {
    return new RowKey(channel, partition.stream().map(RowKey::copy).toList(), copy(id));
  }

  private static ByteBuffer copy(ByteBuffer value) {
    return ByteBuffer.allocate(value.remaining()).put(value.slice()).flip();
  }
}
