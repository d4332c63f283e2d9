package dev.weir.node.copy.rows.read;

import com.datastax.oss.driver.api.core.DriverTimeoutException;
import com.datastax.oss.driver.api.core.connection.FrameTooLongException;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import com.datastax.oss.driver.api.core.servererrors.ReadTimeoutException;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.Pacer;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.read.PageSource.Page;
import dev.weir.node.copy.rows.read.RowSlice.Rows;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/**
 * Returns rows in the table's order, each once. The next page is on its way while the caller works
 * on the current one.
 */
public final class RowScan {
  /** The database limits a page by rows, so the scan derives their number from the last page. */
  private static final long PAGE_BYTES = 2 << 20;

  private static final int MAX_FIRST_PAGE_ROWS = 32;
  private static final int MAX_PAGE_ROWS = 5_000;
  private static final int PAGE_GROWTH = 4;

  /** Leads from a token to one that has the same replicas and, almost surely, no partition. */
  private static final long TO_NEIGHBOUR = 1L << 32;

  private final ScanPlan plan;
  private final PageSource pages;
  private final Side side;
  private final Pacer pacer;
  private final CopyClock clock;
  private final Runnable onRead;
  private final Deque<TableRow> ready = new ArrayDeque<>();
  private @Nullable CompletionStage<Page> requested;
  private @Nullable TableRow previous;
  private int pageRows;
  private boolean wantsOneRow;
  private long workingSince;

  RowScan(
      ScanPlan plan, PageSource pages, Side side, Pacer pacer, CopyClock clock, Runnable onRead) {
    this.plan = plan;
    this.pages = pages;
    this.side = side;
    this.pacer = pacer;
    this.clock = clock;
    this.onRead = onRead;
    this.pageRows = Math.clamp(PAGE_BYTES / pages.rowBytes(), 1, MAX_FIRST_PAGE_ROWS);
    this.workingSince = clock.nanoTime().getAsLong();
  }

  /**
   * Returns the next row, or null at the end.
   *
   * @throws DatabaseFailure if the database is down, and at the end of a key's scan that left rows
   *     out
   */
  public @Nullable TableRow next() {
    while (ready.isEmpty()) {
      RowSlice slice = plan.current();
      if (slice == null) {
        return null;
      }
      read(slice);
      onRead.run();
    }
    return ready.removeFirst();
  }

  /** The tokens with rows that were left out so far, because the database cannot read them. */
  public List<Failure> failures() {
    return plan.failures();
  }

  /** Reads only the first row, and ends the scan. */
  Optional<TableRow> first() {
    wantsOneRow = true;
    pageRows = 1;
    return Optional.ofNullable(next());
  }

  private void read(RowSlice slice) {
    CompletionStage<Page> answer =
        requested == null ? pages.read(slice, null, pageRows) : requested;
    requested = null;
    Page page;
    try {
      page = DatabaseFailure.await(side, answer);
    } catch (DatabaseFailure failure) {
      shrink(slice, failure);
      return;
    }
    page.rows().forEach(this::accept);
    if (!page.rows().isEmpty()) {
      plan.onRow(page.rows().getLast());
      long fitting = PAGE_BYTES * page.rows().size() / page.bytes();
      pageRows = Math.clamp(fitting, 1, Math.min(pageRows * PAGE_GROWTH, MAX_PAGE_ROWS));
    }
    if (page.next() == null) {
      plan.onEnd();
    } else if (!wantsOneRow || ready.isEmpty()) {
      rest();
      requested = pages.read(slice, page.next(), pageRows);
    }
  }

  /**
   * Pauses a scan of the source as the pacer demands. A scan of the target runs beside one of the
   * source, and needs no pause of its own.
   */
  private void rest() {
    if (side == Side.SOURCE) {
      pacer.rest(clock.nanoTime().getAsLong() - workingSince);
      workingSince = clock.nanoTime().getAsLong();
    }
  }

  private void accept(TableRow row) {
    if (plan.hasStatics() && (previous == null || !previous.hasPartitionOf(row))) {
      TableRow statics = row.statics();
      if (!statics.cells().isEmpty()) {
        ready.add(statics);
      }
      previous = row;
    }
    if (!row.isStatic()) {
      ready.add(row);
    }
  }

  private void shrink(RowSlice slice, DatabaseFailure failure) {
    if (!mayBeTooMuch(failure)) {
      throw failure;
    }
    onRead.run();
    // If an empty read fails too, the database is down, and smaller slices would not help.
    RowSlice probe = Rows.ofToken(slice.range().upTo() ^ TO_NEIGHBOUR);
    DatabaseFailure.await(side, pages.read(probe, null, 1));
    plan.onFailure(failure, pageRows == 1);
    pageRows = Math.max(1, pageRows / PAGE_GROWTH);
  }

  private static boolean mayBeTooMuch(DatabaseFailure failure) {
    Throwable cause = failure.getCause();
    return cause instanceof ReadFailureException
        || cause instanceof ReadTimeoutException
        || cause instanceof DriverTimeoutException
        || cause instanceof FrameTooLongException;
  }
}
