package dev.weir.node.copy.rows.transfer;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.servererrors.OverloadedException;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.servererrors.WriteTimeoutException;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.Pacer;
import dev.weir.node.copy.rows.Pacer.Work;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.schema.Column.Kind;
import dev.weir.node.copy.rows.schema.CqlTable;
import dev.weir.node.foundation.requests.RetryPolicy;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Sends writes to the target in unlogged batches, several at a time. Small partitions share a
 * batch: they arrive in token order, so they nearly always have the same replicas.
 */
final class WriteBatches implements AutoCloseable {
  /** Below the 50 KiB at which Cassandra refuses a batch. */
  private static final int MAX_BYTES = 32 * 1024;

  /** Cassandra logs a warning for a batch of several partitions beyond either of these. */
  private static final int MAX_PARTITIONS = 10;

  private static final int MAX_BYTES_OF_SEVERAL = 5_000;

  /** Only the size of a request limits a batch of one partition. The default is 16 MiB. */
  private static final int MAX_BYTES_IN_ORDER = 1 << 20;

  private static final int MAX_IN_FLIGHT = 8;
  private static final RetryPolicy RETRIES =
      new RetryPolicy(3, Duration.ofMillis(500), Duration.ofSeconds(1));

  /** Is called for each batch, in the order of their writes, on the writing thread. */
  interface Listener {
    /** A batch is written. Rows of its last token may follow. */
    void onWritten(long lastToken, int rows);

    /** The target refuses a batch for its content. The others go on unless this throws. */
    void onRefused(TokenRange tokens, DatabaseFailure failure);
  }

  /** Fails on the first refused write, as a repair does. */
  static final Listener REFUSAL_FAILS =
      new Listener() {
        @Override
        public void onWritten(long lastToken, int rows) {}

        @Override
        public void onRefused(TokenRange tokens, DatabaseFailure failure) {
          throw failure;
        }
      };

  private record Sent(Batch batch, CompletionStage<?> answer) {}

  private final CqlSession session;
  private final BatchType type;
  private final Pacer pacer;
  private final CopyClock clock;
  private final Listener listener;
  private final Deque<Sent> inFlight = new ArrayDeque<>();
  private Batch open;

  WriteBatches(CqlTable target, Pacer pacer, CopyClock clock, Listener listener) {
    this.session = target.session();
    this.type = target.shape().has(Kind.COUNTER) ? BatchType.COUNTER : BatchType.UNLOGGED;
    this.pacer = pacer;
    this.clock = clock;
    this.listener = listener;
    this.open = new Batch(type);
  }

  /**
   * Adds writes that stay together in one batch.
   *
   * @param isRepeatable whether they may be sent again while an earlier attempt can still arrive
   * @throws DatabaseFailure if an earlier batch has failed
   */
  void add(long token, List<Write> writes, boolean isRepeatable) {
    int bytes = 0;
    for (Write write : writes) {
      bytes += write.bytes();
    }
    if (!open.hasRoom(token, bytes)) {
      sendOpen();
    }
    open.add(token, writes, bytes, isRepeatable);
  }

  /**
   * Adds writes that the target must apply in their order, and at most once. They share a batch if
   * they fit into one request. Otherwise each batch waits for the one before.
   */
  void addInOrder(long token, List<Write> writes) {
    int from = 0;
    long bytes = 0;
    for (int to = 0; to < writes.size(); to++) {
      if (to > from && bytes + writes.get(to).bytes() > MAX_BYTES_IN_ORDER) {
        add(token, writes.subList(from, to), false);
        flush();
        from = to;
        bytes = 0;
      }
      bytes += writes.get(to).bytes();
    }
    add(token, writes.subList(from, writes.size()), false);
  }

  /** Counts a row as written once the latest write is. */
  void endRow() {
    open.rows++;
  }

  /**
   * Sends the rest and waits for all answers.
   *
   * @throws DatabaseFailure if a batch fails
   */
  void flush() {
    sendOpen();
    while (!inFlight.isEmpty()) {
      awaitOldest();
    }
  }

  /** Waits for the batches in flight, because a late one could undo a later repair. */
  @Override
  public void close() {
    while (!inFlight.isEmpty() && !Thread.currentThread().isInterrupted()) {
      DatabaseFailure.await(Side.TARGET, inFlight.removeFirst().answer().handle((_, _) -> true));
    }
  }

  private void sendOpen() {
    if (open.partitions == 0) {
      return;
    }
    if (inFlight.size() == MAX_IN_FLIGHT) {
      awaitOldest();
    }
    inFlight.add(new Sent(open, send(open)));
    open = new Batch(type);
  }

  private CompletionStage<?> send(Batch batch) {
    long started = clock.nanoTime().getAsLong();
    return session
        .executeAsync(batch.statements.setIdempotence(batch.isRepeatable).build())
        .whenComplete((_, error) -> {
          if (error == null) {
            pacer.onAnswer(Work.TARGET_WRITE, clock.nanoTime().getAsLong() - started, batch.bytes);
          } else if (!(error instanceof QueryValidationException)) {
            pacer.onFailure(Work.TARGET_WRITE);
          }
        });
  }

  private void awaitOldest() {
    Sent oldest = inFlight.removeFirst();
    Batch batch = oldest.batch();
    try {
      var _ =
          clock.retry(
              RETRIES,
              failure -> batch.isRepeatable && isBusy(failure),
              attempt -> {
                CompletionStage<?> answer = attempt == 1 ? oldest.answer() : send(batch);
                return DatabaseFailure.await(Side.TARGET, answer);
              });
    } catch (DatabaseFailure failure) {
      if (!(failure.getCause() instanceof QueryValidationException)) {
        throw failure;
      }
      listener.onRefused(new TokenRange(batch.lowestToken - 1, batch.highestToken), failure);
      return;
    }
    listener.onWritten(batch.lastToken, batch.rows);
  }

  private static boolean isBusy(RuntimeException failure) {
    Throwable cause = failure.getCause();
    return cause instanceof WriteTimeoutException || cause instanceof OverloadedException;
  }

  /** The writes of one request. */
  private static final class Batch {
    private final BatchStatementBuilder statements;
    private long lowestToken = Long.MAX_VALUE;
    private long highestToken = Long.MIN_VALUE;
    private long lastToken;
    private int partitions;
    private int bytes;
    private int rows;
    private boolean isRepeatable = true;

    Batch(BatchType type) {
      statements = BatchStatement.builder(type).setConsistencyLevel(ConsistencyLevel.LOCAL_QUORUM);
    }

    boolean hasRoom(long token, int moreBytes) {
      int wouldBe = partitionsWith(token);
      return wouldBe <= MAX_PARTITIONS
          && bytes + moreBytes <= (wouldBe == 1 ? MAX_BYTES : MAX_BYTES_OF_SEVERAL);
    }

    void add(long token, List<Write> writes, int moreBytes, boolean areRepeatable) {
      for (Write write : writes) {
        statements.addStatement(write.statement());
      }
      partitions = partitionsWith(token);
      lowestToken = Math.min(lowestToken, token);
      highestToken = Math.max(highestToken, token);
      lastToken = token;
      bytes += moreBytes;
      isRepeatable &= areRepeatable;
    }

    private int partitionsWith(long token) {
      return partitions > 0 && token == lastToken ? partitions : partitions + 1;
    }
  }
}
