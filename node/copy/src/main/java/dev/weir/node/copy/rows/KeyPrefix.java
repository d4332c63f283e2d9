package dev.weir.node.copy.rows;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A partition, a row, or the rows between.
 *
 * @param values the whole partition key and any number of leading clustering columns, serialized
 */
public record KeyPrefix(List<ByteBuffer> values) {
  public KeyPrefix {
    values = List.copyOf(values);
  }
}
