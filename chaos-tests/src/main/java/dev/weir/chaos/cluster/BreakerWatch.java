package dev.weir.chaos.cluster;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Polls the nodes' circuit breaker transitions four times a second, because a killed node loses its
 * timeline.
 */
public final class BreakerWatch implements AutoCloseable {

  private static final long PAUSE_MILLIS = 250;

  private final List<NodePlan> nodes;
  private final AdminPort port;
  private final Set<NodeBreakers.Move> moves = new LinkedHashSet<>();
  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("breaker-watch").factory());

  public BreakerWatch(List<NodePlan> nodes) {
    this(nodes, AdminPort.PLAIN);
  }

  /** Starts polling. */
  public BreakerWatch(List<NodePlan> nodes, AdminPort port) {
    this.port = port;
    this.nodes = List.copyOf(nodes);
    var _ = scheduler.scheduleWithFixedDelay(this::look, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void look() {
    for (NodePlan node : nodes) {
      List<NodeBreakers.Move> told = NodeBreakers.of(node, port);
      synchronized (moves) {
        moves.addAll(told);
      }
    }
  }

  /** Returns the transitions since a wall time, oldest first. */
  public List<NodeBreakers.Move> since(long wallMicros) {
    synchronized (moves) {
      List<NodeBreakers.Move> later = new ArrayList<>(moves);
      later.removeIf(move -> move.atMicros() < wallMicros);
      later.sort(Comparator.comparingLong(NodeBreakers.Move::atMicros));
      return later;
    }
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
