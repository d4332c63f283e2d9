package dev.weir.node.copy.rows;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A prefix of a primary key. It selects a partition, a slice of its rows, or one row.
 *
 * @param values the whole partition key and any number of leading clustering columns, serialized
 */
public record KeyPrefix(List<ByteBuffer> values) {
  public KeyPrefix {
    values = List.copyOf(values);
  }
}
