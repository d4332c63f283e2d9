package dev.weir.node;

import dev.weir.client.Ground;
import dev.weir.messages.Deadline;
import dev.weir.node.store.CqlStore;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Compares the node's clock with other clocks once a second, on its own thread. */
final class ClockComparisonTask implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(ClockComparisonTask.class);
  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private final NodeCore core;
  private final CqlStore store;
  private final Ground ground;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("weir-clocks").factory());

  private ClockComparisonTask(NodeCore core, CqlStore store, Ground ground) {
    this.core = core;
    this.store = store;
    this.ground = ground;
  }

  /** Starts the comparisons. They run until {@link #close}. */
  static ClockComparisonTask start(NodeCore core, CqlStore store, Ground ground) {
    ClockComparisonTask rounds = new ClockComparisonTask(core, store, ground);
    var _ =
        rounds.thread.scheduleWithFixedDelay(
            rounds::compare, 0, INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
    return rounds;
  }

  /** Catches every exception, because a failed task would not be scheduled again. */
  private void compare() {
    try {
      core.compareClocks(databaseLead());
    } catch (RuntimeException e) {
      log.error("clocks could not be compared", e);
    }
  }

  /** Returns how far the database's clock is ahead of this node's; empty if it does not answer. */
  private Optional<Duration> databaseLead() {
    try {
      Instant database =
          store
              .clock(Deadline.in(INTERVAL, ground.ticker()))
              .toCompletableFuture()
              .get(2 * INTERVAL.toMillis(), TimeUnit.MILLISECONDS);
      return Optional.of(Duration.between(ground.wall().instant(), database));
    } catch (ExecutionException | TimeoutException e) {
      return Optional.empty();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Optional.empty();
    }
  }

  @Override
  public void close() {
    thread.shutdownNow();
  }
}
