package dev.weir.node.copy.rows.read;

import static java.util.Objects.requireNonNull;

import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.Column.Role;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A row as the database sent it. The static cells of a partition form a row of their own, whose key
 * is the partition key. Buffers are shared, so their positions must stay.
 */
public final class TableRow {
  private static final ByteBuffer EMPTY = ByteBuffer.allocate(0);

  /** About what a buffer takes on the heap beside its content. */
  private static final int BYTES_PER_BUFFER = 64;

  private final RowLayout layout;
  private final @Nullable ByteBuffer[] values;
  private final long readAt;
  private final boolean isStatic;

  TableRow(RowLayout layout, @Nullable ByteBuffer[] values, long readAt, boolean isStatic) {
    this.layout = layout;
    this.values = values;
    this.readAt = readAt;
    this.isStatic = isStatic;
  }

  public long token() {
    ByteBuffer token = requireNonNull(values[layout.token()]);
    return token.getLong(token.position());
  }

  public KeyPrefix key() {
    List<ByteBuffer> key = new ArrayList<>(keySize());
    for (int i = 0; i < keySize(); i++) {
      key.add(requireNonNull(values[i]));
    }
    return new KeyPrefix(key);
  }

  public boolean isStatic() {
    return isStatic;
  }

  /** This node's time just before the read, in microseconds. */
  public long readAt() {
    return readAt;
  }

  /** Returns the serialized value. Every row also knows the static values of its partition. */
  public @Nullable ByteBuffer value(Column column) {
    return values[column.index()];
  }

  /** Returns the live cells by column, and within a column in the database's order. */
  public List<Cell> cells() {
    List<Cell> cells = new ArrayList<>();
    List<Column> columns = layout.columns();
    for (int i = layout.primaryKeySize(); i < columns.size(); i++) {
      Column column = columns.get(i);
      ByteBuffer value = values[i];
      if (value != null && (column.role() == Role.STATIC) == isStatic) {
        ByteBuffer writeTime = column.timed() ? values[layout.writeTimeOf(column)] : null;
        ByteBuffer ttl = column.timed() ? values[layout.ttlOf(column)] : null;
        if (column.kind().hasElements()) {
          addElements(cells, column, value, items(writeTime), items(ttl));
        } else {
          cells.add(new Cell(column, EMPTY, value, writeTime(writeTime), expiry(ttl)));
        }
      }
    }
    return cells;
  }

  public boolean hasKeyOf(TableRow other) {
    return Arrays.equals(values, 0, keySize(), other.values, 0, other.keySize());
  }

  /** Whether both reads returned the same bytes, which includes the remaining TTLs. */
  public boolean hasBytesOf(TableRow other) {
    return isStatic == other.isStatic && Arrays.equals(values, other.values);
  }

  /** About how much of the heap the row takes. */
  public long bytes() {
    long bytes = 0;
    for (ByteBuffer value : values) {
      bytes += value == null ? 0 : BYTES_PER_BUFFER + value.remaining();
    }
    return bytes;
  }

  boolean hasPartitionOf(TableRow other) {
    int size = layout.partitionKeySize();
    return Arrays.equals(values, 0, size, other.values, 0, size);
  }

  /** Returns the static row of this row's partition. It may have no cells. */
  public TableRow statics() {
    return new TableRow(layout, values, readAt, true);
  }

  private int keySize() {
    return isStatic ? layout.partitionKeySize() : layout.primaryKeySize();
  }

  private void addElements(
      List<Cell> cells, Column column, ByteBuffer whole, ByteBuffer writeTimes, ByteBuffer ttls) {
    ByteBuffer rest = column.kind() == Kind.FIELDS ? whole.duplicate() : items(whole);
    for (int position = 0; rest.hasRemaining(); position++) {
      ByteBuffer path =
          switch (column.kind()) {
            case SET, MAP -> requireNonNull(nextItem(rest));
            case LIST, FIELDS, SCALAR, COUNTER ->
                ByteBuffer.allocate(Integer.BYTES).putInt(0, position);
          };
      ByteBuffer value = column.kind() == Kind.SET ? EMPTY : nextItem(rest);
      long writeTime = writeTime(nextItem(writeTimes));
      long expiry = expiry(nextItem(ttls));
      if (value != null) {
        cells.add(new Cell(column, path, value, writeTime, expiry));
      }
    }
  }

  /** Skips the count at the head of a serialized collection. Empty for null. */
  private static ByteBuffer items(@Nullable ByteBuffer collection) {
    return collection == null || !collection.hasRemaining()
        ? EMPTY
        : collection.duplicate().position(collection.position() + Integer.BYTES);
  }

  private static @Nullable ByteBuffer nextItem(ByteBuffer items) {
    int length = items.hasRemaining() ? items.getInt() : -1;
    if (length < 0) {
      return null;
    }
    ByteBuffer item = items.slice(items.position(), length);
    items.position(items.position() + length);
    return item;
  }

  private static long writeTime(@Nullable ByteBuffer micros) {
    return micros == null ? Cell.UNKNOWN : micros.getLong(micros.position());
  }

  private long expiry(@Nullable ByteBuffer ttl) {
    return ttl == null
        ? Cell.NEVER
        : TimeUnit.MICROSECONDS.toSeconds(readAt) + ttl.getInt(ttl.position());
  }
}
