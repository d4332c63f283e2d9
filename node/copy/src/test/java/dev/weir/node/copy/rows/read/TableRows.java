package dev.weir.node.copy.rows.read;

import dev.weir.node.copy.rows.schema.TableShape;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Builds rows of bigint columns without a database. */
public final class TableRows {
  private final RowLayout layout;

  public TableRows(TableShape shape) {
    layout = new RowLayout(shape);
  }

  /** Returns a row whose first columns have the given values. The first is also its token. */
  public TableRow of(long... leading) {
    @Nullable ByteBuffer[] values = new @Nullable ByteBuffer[layout.width()];
    for (int i = 0; i < leading.length; i++) {
      values[i] = ByteBuffer.allocate(Long.BYTES).putLong(0, leading[i]);
    }
    values[layout.token()] = values[0];
    return new TableRow(layout, values, 0, false);
  }
}
