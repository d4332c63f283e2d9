package dev.weir.node.copy.rows.read;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.Pacer;
import dev.weir.node.copy.rows.Pacer.Work;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.read.PageSource.Page;
import dev.weir.node.copy.rows.read.RowSlice.Rows;
import dev.weir.node.copy.rows.read.RowSlice.Tokens;
import dev.weir.node.copy.rows.schema.CqlTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Builds and runs the SELECT for one page of a {@link RowSlice}. It reports the latency to the
 * {@link Pacer}, which slows the copy down under load.
 */
final class SliceSelect {
  /** Rows count as this large until a page shows their size. */
  private static final long UNSEEN_ROW_BYTES = 1 << 20;

  private final AtomicLong rowBytes = new AtomicLong();
  private final CqlSession session;
  private final PreparedStatements statements;
  private final RowLayout layout;
  private final boolean hasStatics;
  private final String select;
  private final Work work;
  private final Pacer pacer;
  private final CopyClock clock;

  SliceSelect(CqlTable table, Side side, Pacer pacer, CopyClock clock) {
    this.session = table.session();
    this.statements = new PreparedStatements(session, side);
    this.layout = new RowLayout(table.shape());
    this.hasStatics = table.shape().hasStatics();
    this.select = "SELECT " + layout.selection() + " FROM " + table.shape().quoted() + " WHERE ";
    this.work = side == Side.SOURCE ? Work.SOURCE_READ : Work.TARGET_READ;
    this.pacer = pacer;
    this.clock = clock;
  }

  CompletionStage<Page> read(
      RowSlice slice, @Nullable ByteBuffer position, int rows, ConsistencyLevel consistency) {
    BoundStatementBuilder statement =
        switch (slice) {
          case Tokens(TokenRange range) -> ofTokens(range);
          case Rows within -> ofRows(within);
        };
    statement
        .setConsistencyLevel(consistency)
        .setIdempotence(true)
        .setPageSize(rows)
        .setPagingState(position);
    long readAt = clock.micros();
    long started = clock.nanoTime().getAsLong();
    return session
        .executeAsync(statement.build())
        .whenComplete((_, error) -> {
          // Too many tombstones say nothing about the database's load.
          if (error != null && !(error instanceof ReadFailureException)) {
            pacer.onFailure(work);
          }
        })
        .thenApply(result -> {
          long nanos = clock.nanoTime().getAsLong() - started;
          Page page = page(result, readAt);
          // Single rows are read many at a time, so their times tell little.
          if (page.next() != null) {
            pacer.onAnswer(work, nanos, page.bytes());
          }
          return page;
        });
  }

  /** The average size of a row in recent pages. Each page at most halves it. */
  long rowBytes() {
    long seen = rowBytes.get();
    return seen == 0 ? UNSEEN_ROW_BYTES : seen;
  }

  /** Returns 0 if the session keeps no token metadata. */
  long tokenOf(List<ByteBuffer> partitionKey) {
    ByteBuffer[] parts =
        partitionKey.stream().map(ByteBuffer::duplicate).toArray(ByteBuffer[]::new);
    return session
        .getMetadata()
        .getTokenMap()
        .map(ring -> Long.parseLong(ring.format(ring.newToken(parts))))
        .orElse(0L);
  }

  private BoundStatementBuilder ofTokens(TokenRange range) {
    String token = layout.tokenOfKey();
    BoundStatementBuilder statement =
        statements
            .unbound(select + token + " > ? AND " + token + " <= ?")
            .setBytesUnsafe(0, serialized(range.after()))
            .setBytesUnsafe(1, serialized(range.upTo()));
    return routed(statement, range.upTo());
  }

  private BoundStatementBuilder ofRows(Rows rows) {
    boolean byToken = rows.partition().isEmpty();
    var where = new StringJoiner(" AND ", select, byToken ? " ALLOW FILTERING" : "");
    List<ByteBuffer> values = new ArrayList<>(rows.partition());
    if (byToken) {
      where.add(layout.tokenOfKey() + " = ?");
      values.add(serialized(rows.token()));
    }
    values.addAll(rows.prefix());
    int bounded = layout.partitionKeySize() + rows.prefix().size();
    for (int i = byToken ? layout.partitionKeySize() : 0; i < bounded; i++) {
      where.add(layout.columns().get(i).quoted() + " = ?");
    }
    if (rows.above() != null) {
      where.add(layout.columns().get(bounded).quoted() + " > ?");
      values.add(rows.above());
    }
    if (rows.below() != null) {
      where.add(layout.columns().get(bounded).quoted() + " < ?");
      values.add(rows.below());
    }
    BoundStatementBuilder statement = statements.unbound(where.toString());
    for (int i = 0; i < values.size(); i++) {
      statement = statement.setBytesUnsafe(i, values.get(i));
    }
    return byToken ? routed(statement, rows.token()) : statement;
  }

  /** Routes the statement to a replica of the token, which saves the page one network hop. */
  private BoundStatementBuilder routed(BoundStatementBuilder statement, long token) {
    return session
        .getMetadata()
        .getTokenMap()
        .map(ring -> statement.setRoutingToken(ring.parse(Long.toString(token))))
        .orElse(statement);
  }

  private Page page(AsyncResultSet result, long readAt) {
    List<TableRow> rows = new ArrayList<>(result.remaining());
    long bytes = 0;
    for (Row selected : result.currentPage()) {
      @Nullable ByteBuffer[] values = new @Nullable ByteBuffer[layout.width()];
      for (int i = 0; i < values.length; i++) {
        values[i] = selected.getBytesUnsafe(i);
      }
      boolean isStatic = values[layout.primaryKeySize() - 1] == null;
      if (isStatic && !hasStatics) {
        throw new IllegalStateException("a row lacks part of its key, as COMPACT STORAGE allows");
      }
      var row = new TableRow(layout, values, readAt, isStatic);
      rows.add(row);
      bytes += row.bytes();
    }
    if (!rows.isEmpty()) {
      rowBytes.accumulateAndGet(bytes / rows.size(), (old, seen) -> Math.max(old / 2, seen));
    }
    return new Page(rows, bytes, result.getExecutionInfo().getPagingState());
  }

  private static ByteBuffer serialized(long token) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, token);
  }
}
