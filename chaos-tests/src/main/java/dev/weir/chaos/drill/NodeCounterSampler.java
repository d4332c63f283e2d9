package dev.weir.chaos.drill;

import dev.weir.chaos.cluster.AdminHttpClient;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.drill.report.NodeRequestCounts;
import dev.weir.chaos.drill.report.TimelineEvent;
import dev.weir.messages.Ticker;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * Samples each node's metrics every second. Records the counters' increase per drill phase, and
 * membership changes. A restarted node counts from zero.
 */
final class NodeCounterSampler implements AutoCloseable {

  private static final long PERIOD_MILLIS = 1_000;

  /** The sampled counters, with their series prefixes. */
  private enum Count {
    DATABASE_READS("weir_reads_total{at=\"database\""),
    REQUESTS("weir_requests_seconds_count{"),
    RETRIES("weir_failover_retries_total"),
    HEDGES("weir_failover_hedges_total"),
    SECOND_FLIGHTS("weir_flight_hedges_total"),
    REFUSED("weir_failover_budget_refusals_total");

    private final String series;

    Count(String series) {
      this.series = series;
    }
  }

  /** The gauge of a node's remaining retry budget. */
  private static final String CREDIT = "weir_failover_budget";

  private final AdminHttpClient port;
  private final Ticker ticker;
  private final ScheduledExecutorService scheduler;
  private final Map<String, Map<Count, Double>> last = new HashMap<>();
  private final Map<String, String> seen = new HashMap<>();
  private final Map<String, Map<String, Map<Count, Double>>> grown = new LinkedHashMap<>();
  private final DrillLog log;
  private final Map<String, Double> credits = new HashMap<>();
  private final Map<String, Map<String, Double>> creditsAtBegin = new HashMap<>();
  private String part = "";

  /** Starts sampling. */
  NodeCounterSampler(List<NodePlan> nodes, AdminHttpClient port, DrillLog log, Ticker ticker) {
    this.port = port;
    this.ticker = ticker;
    this.log = log;
    this.scheduler =
        Executors.newScheduledThreadPool(
            Math.max(1, nodes.size()),
            Thread.ofPlatform().daemon().name("drill-counters").factory());
    for (NodePlan node : nodes) {
      var _ =
          scheduler.scheduleWithFixedDelay(
              () -> sample(node), 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void sample(NodePlan node) {
    NodeMetrics metrics = NodeMetrics.of(node, port);
    if (metrics.sum("weir_") > 0) {
      sample(node.id().toString(), metrics);
    }
  }

  private synchronized void sample(String node, NodeMetrics metrics) {
    Map<Count, Double> now = new EnumMap<>(Count.class);
    for (Count count : Count.values()) {
      now.put(count, metrics.sum(count.series));
    }
    Map<Count, Double> before = last.put(node, now);
    if (before != null) {
      Map<Count, Double> sums =
          grown
              .computeIfAbsent(part, _ -> new HashMap<>())
              .computeIfAbsent(node, _ -> new EnumMap<>(Count.class));
      now.forEach((count, value) -> {
        double then = before.getOrDefault(count, 0.0);
        sums.merge(count, value < then ? value : value - then, Double::sum);
      });
    }
    credits.put(node, metrics.value(CREDIT));
    recordChange(
        node,
        TimelineEvent.VIEW,
        "%d members, epoch %d".formatted(metrics.members(), metrics.epoch()));
    recordChange(
        node,
        TimelineEvent.BRIDGE,
        "fresh reports from %.0f remote regions".formatted(metrics.sum("weir_bridge_fresh")));
  }

  private void recordChange(String node, String kind, String what) {
    String before = seen.put(node + kind, what);
    if (before != null && !before.equals(what)) {
      log.observed(ticker.nanos(), kind, node, what);
    }
  }

  /** Attributes further increases to the given phase. */
  synchronized void begin(String next) {
    part = next;
    creditsAtBegin.put(next, Map.copyOf(credits));
  }

  /** Returns the increases during a phase in which callers sent {@code asked} reads. */
  synchronized NodeRequestCounts usage(String of, long asked) {
    Map<String, Double> credit = creditsAtBegin.getOrDefault(of, Map.of());
    NodeRequestCounts all = NodeRequestCounts.asked(asked);
    for (Map.Entry<String, Map<Count, Double>> node : grown.getOrDefault(of, Map.of()).entrySet()) {
      all = all.and(usage(node.getValue(), credit.getOrDefault(node.getKey(), 0.0)));
    }
    return all;
  }

  private static NodeRequestCounts usage(Map<Count, Double> ofNode, double credit) {
    return NodeRequestCounts.ofNode(
        count(ofNode, Count.DATABASE_READS),
        count(ofNode, Count.REQUESTS),
        count(ofNode, Count.RETRIES),
        count(ofNode, Count.HEDGES) + count(ofNode, Count.SECOND_FLIGHTS),
        count(ofNode, Count.REFUSED),
        Math.round(credit));
  }

  private static long count(Map<Count, Double> counts, Count count) {
    return Math.round(counts.getOrDefault(count, 0.0));
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
