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
public final class BreakerMonitor implements AutoCloseable {

  private static final long PAUSE_MILLIS = 250;

  private final List<NodePlan> nodes;
  private final AdminHttpClient port;
  private final Set<NodeBreakers.Transition> transitions = new LinkedHashSet<>();
  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("breaker-watch").factory());

  public BreakerMonitor(List<NodePlan> nodes) {
    this(nodes, AdminHttpClient.PLAIN);
  }

  /** Starts polling. */
  public BreakerMonitor(List<NodePlan> nodes, AdminHttpClient port) {
    this.port = port;
    this.nodes = List.copyOf(nodes);
    var _ = scheduler.scheduleWithFixedDelay(this::poll, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void poll() {
    for (NodePlan node : nodes) {
      List<NodeBreakers.Transition> reported = NodeBreakers.of(node, port);
      synchronized (transitions) {
        transitions.addAll(reported);
      }
    }
  }

  /** Returns the transitions since a wall time, oldest first. */
  public List<NodeBreakers.Transition> since(long wallMicros) {
    synchronized (transitions) {
      List<NodeBreakers.Transition> later = new ArrayList<>(transitions);
      later.removeIf(transition -> transition.atMicros() < wallMicros);
      later.sort(Comparator.comparingLong(NodeBreakers.Transition::atMicros));
      return later;
    }
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
