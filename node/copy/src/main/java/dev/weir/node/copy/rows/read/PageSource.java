package dev.weir.node.copy.rows.read;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Reads pages from the database for a {@link RowScan}. */
interface PageSource {

  /**
   * Requests up to {@code rows} rows of a slice.
   *
   * @param position {@link Page#next} of the previous page
   */
  CompletionStage<Page> read(RowSlice slice, @Nullable ByteBuffer position, int rows);

  /** The size of a row in the table's recent pages, which a scan assumes for its first. */
  long rowBytes();

  /**
   * An answer.
   *
   * @param rows a static row stands here only for a partition without other rows
   * @param bytes what the rows take on the heap
   * @param next null on the last page
   */
  record Page(List<TableRow> rows, long bytes, @Nullable ByteBuffer next) {}
}
