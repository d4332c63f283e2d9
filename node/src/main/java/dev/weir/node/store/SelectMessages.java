package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import dev.weir.messages.Call;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Reads the first rows of a part of a bucket, in either direction. */
final class SelectMessages {

  /** A database that answers this many pages without a row has too many tombstones to walk. */
  private static final int MAX_EMPTY_PAGES = 8;

  private static final String BUCKET =
      "SELECT " + StoredRow.COLUMNS + " FROM messages WHERE channel_id = ? AND bucket = ?";
  private static final String PART = " AND message_id >= ? AND message_id <= ?";

  /**
   * The statements of one direction. The database reads a whole bucket with less work than one that
   * is to lie within bounds, though they are the bucket's own.
   */
  private record Selects(PreparedStatement bucket, PreparedStatement part) {}

  private final CqlExecutor database;
  private final StoreEvents events;
  private final Selects newestFirst;
  private final Selects oldestFirst;

  /**
   * What was read.
   *
   * @param complete whether the window holds nothing beyond these rows
   */
  record Rows(List<StoredRow> rows, boolean complete) {}

  SelectMessages(CqlExecutor database, StoreEvents events) {
    this.database = database;
    this.events = events;
    newestFirst = selects(" LIMIT ?");
    oldestFirst = selects(" ORDER BY message_id ASC LIMIT ?");
  }

  private Selects selects(String end) {
    return new Selects(database.prepare(BUCKET + end), database.prepare(BUCKET + PART + end));
  }

  BoundStatement bind(ChannelId channel, IdRange range, ScanDirection direction, int limit) {
    Selects selects =
        switch (direction) {
          case DOWN -> newestFirst;
          case UP -> oldestFirst;
        };
    boolean whole = range.isBucket();
    BoundStatementBuilder bound =
        (whole ? selects.bucket : selects.part)
            .boundStatementBuilder()
            .setLong(0, channel.value())
            .setInt(1, range.bucket().number());
    if (!whole) {
      bound = bound.setLong(2, range.low()).setLong(3, range.high());
    }
    return bound.setInt(whole ? 2 : 4, limit).setPageSize(limit).build();
  }

  /** Reads within {@code nanos}; less than {@code limit} rows may come without being all. */
  CompletionStage<Rows> execute(BoundStatement statement, int limit, Call call, long nanos) {
    CqlExecutor.throwIfCancelled(call);
    events.record(StoreEvent.BUCKET_READ);
    long nanosAfterwards = database.leftNanos(call) - nanos;
    return database
        .readWithin(statement, call, nanos)
        .thenCompose(result ->
            rows(result, new Ask(statement, limit, call, nanosAfterwards), MAX_EMPTY_PAGES));
  }

  /**
   * One read, of several pages if the first ones are empty.
   *
   * @param nanosAfterwards what is to be left of the call's time then
   */
  private record Ask(BoundStatement statement, int limit, Call call, long nanosAfterwards) {}

  private CompletionStage<Rows> rows(AsyncResultSet result, Ask execute, int pagesLeft) {
    var rows = new ArrayList<StoredRow>(result.remaining());
    result.currentPage().forEach(row -> rows.add(StoredRow.of(row)));
    if (rows.isEmpty() && result.hasMorePages() && pagesLeft > 0) {
      CqlExecutor.throwIfCancelled(execute.call);
      events.record(StoreEvent.BUCKET_READ);
      long nanos = database.leftNanos(execute.call) - execute.nanosAfterwards;
      return database
          .readWithin(CqlExecutor.nextPage(execute.statement, result), execute.call, nanos)
          .thenCompose(next -> rows(next, execute, pagesLeft - 1));
    }
    return CompletableFuture.completedStage(
        new Rows(rows, rows.size() < execute.limit && !result.hasMorePages()));
  }
}
