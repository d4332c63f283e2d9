package dev.weir.node.copy.rows.read;

import dev.weir.node.copy.rows.schema.Column;
import java.nio.ByteBuffer;

/**
 * The smallest part of a row that has a write time of its own. Its buffers are shared, so their
 * positions must stay.
 *
 * @param path a set's element, a map's key, or the position in a list or user-defined type; empty
 *     for a scalar
 * @param value empty for a set's element
 * @param writeTime in microseconds, or {@link #UNKNOWN}
 * @param expiry in seconds since 1970 on this node's clock, or {@link #NEVER}, also if unknown
 */
public record Cell(Column column, ByteBuffer path, ByteBuffer value, long writeTime, long expiry) {
  /** The write time of a cell whose database does not return it. */
  public static final long UNKNOWN = Long.MIN_VALUE;

  /** The expiry of a cell without a TTL. */
  public static final long NEVER = Long.MAX_VALUE;

  public boolean isTimed() {
    return writeTime != UNKNOWN;
  }

  /** About what the cell takes in a statement. */
  public long bytes() {
    return (long) Long.BYTES + path.remaining() + value.remaining();
  }

  /** The position of a list's element or of a field. */
  public int position() {
    return path.getInt(path.position());
  }

  /** Returns this cell with other times. */
  public Cell at(long newWriteTime, long newExpiry) {
    return new Cell(column, path, value, newWriteTime, newExpiry);
  }
}
