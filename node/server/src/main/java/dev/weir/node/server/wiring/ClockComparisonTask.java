package dev.weir.node.server.wiring;

import dev.weir.client.transport.Ground;
import dev.weir.messages.Deadline;
import dev.weir.node.database.NodeDatabase;
import dev.weir.node.database.driver.DatabaseTopology;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Compares the node's clock with those of the database and other nodes, because message ids and
 * write timestamps come from it. Runs once a second, on its own thread.
 */
public final class ClockComparisonTask {

  private static final Duration INTERVAL = Duration.ofSeconds(1);

  private Optional<Duration> databaseLead = Optional.empty();

  private ClockComparisonTask() {}

  public static PeriodicTask start(NodeCore core, NodeDatabase store, Ground ground) {
    var task = new ClockComparisonTask();
    return PeriodicTask.start(
        "weir-clocks", Duration.ZERO, INTERVAL, () -> task.compare(core, store, ground));
  }

  private void compare(NodeCore core, NodeDatabase store, Ground ground) {
    // The database's clock alone cannot outvote this node's, so an idle node saves the query.
    if (core.config().hasPeers() || !core.activity().isIdle()) {
      databaseLead = store.topology().flatMap(known -> databaseLead(known, ground));
    }
    core.compareClocks(databaseLead);
  }

  /** Returns how far the database's clock is ahead of this node's; empty if it does not answer. */
  private static Optional<Duration> databaseLead(DatabaseTopology topology, Ground ground) {
    try {
      Instant database =
          topology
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
}
