package dev.weir.chaos.runs;

import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.evidence.LimitUsage;
import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.evidence.QueryUsage;
import dev.weir.chaos.evidence.ReadCountSeries;
import dev.weir.chaos.evidence.ReadCounts;
import dev.weir.chaos.evidence.RetryCounts;
import dev.weir.messages.Ticker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Samples the nodes' metrics every second, for checks that the history cannot support. */
final class MetricsSampler implements AutoCloseable {

  private static final long PAUSE_MILLIS = 1_000;

  /** The default limits, by metric series. */
  private static final Map<String, Long> MAXIMA =
      Map.of(
          "weir_flight_waiters", 200_000L,
          "weir_server_connections", 10_000L);

  /** One node's totals since the start of the run, across restarts. */
  private static final class NodeTotals {
    private double lastRetries;
    private double lastRequests;
    private double retries;
    private double requests;
    private long starts;
    private ReadCounts lastReads = ReadCounts.NONE;
    private ReadCounts reads = ReadCounts.NONE;
    private final Map<String, Double> highest = new LinkedHashMap<>();
  }

  private final Map<NodePlan, NodeTotals> nodeTotals = new LinkedHashMap<>();
  private final ReadCountSeries reads = new ReadCountSeries();
  private final Ticker ticker;
  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("lookout").factory());

  /** Starts sampling. */
  MetricsSampler(List<NodePlan> nodes, Ticker ticker) {
    this.ticker = ticker;
    nodes.forEach(node -> nodeTotals.put(node, new NodeTotals()));
    var _ = scheduler.scheduleWithFixedDelay(this::sample, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void sample() {
    nodeTotals.forEach((node, totals) -> {
      NodeMetrics metrics = NodeMetrics.of(node);
      if (metrics.sum("weir_") > 0) {
        synchronized (this) {
          sample(totals, metrics);
        }
      }
    });
    synchronized (this) {
      reads.add(
          ticker.nanos(),
          nodeTotals.values().stream()
              .map(totals -> totals.reads)
              .reduce(ReadCounts.NONE, ReadCounts::and));
    }
  }

  private static ReadCounts reads(NodeMetrics metrics, double retries) {
    double flights =
        metrics.sum("weir_flight_reads_total{role=\"led\"")
            + metrics.sum("weir_flight_reads_total{role=\"alone\"")
            + retries;
    return new ReadCounts(
        Math.round(metrics.sum("weir_reads_total{at=\"clients\"")),
        Math.round(flights),
        Math.round(metrics.sum("weir_reads_total{at=\"database\"")));
  }

  private static void sample(NodeTotals totals, NodeMetrics metrics) {
    double retries =
        metrics.sum("weir_failover_retries_total")
            + metrics.sum("weir_failover_hedges_total")
            + metrics.sum("weir_flight_hedges_total");
    double requests = metrics.sum("weir_requests_seconds_count{");
    boolean isNew = totals.starts == 0 || requests < totals.lastRequests;
    ReadCounts reads = reads(metrics, retries);
    if (totals.starts > 0) {
      totals.reads = totals.reads.and(isNew ? reads : reads.since(totals.lastReads));
      totals.retries += isNew ? retries : retries - totals.lastRetries;
      totals.requests += isNew ? requests : requests - totals.lastRequests;
    }
    totals.starts += isNew ? 1 : 0;
    totals.lastReads = reads;
    totals.lastRetries = retries;
    totals.lastRequests = requests;
    MAXIMA
        .keySet()
        .forEach(series -> totals.highest.merge(series, metrics.value(series), Math::max));
  }

  /**
   * Adds the samples to the observations.
   *
   * @param storms periods in which most reads requested the same page
   */
  synchronized void report(Observations observations, List<Period> storms) {
    observations.add(new QueryUsage("all nodes", false, reads.all()));
    storms.forEach(
        storm -> observations.add(new QueryUsage("all nodes in a storm", true, reads.in(storm))));
    nodeTotals.forEach((node, totals) -> {
      String name = node.id().toString();
      observations.add(
          new RetryCounts(
              name,
              Math.round(totals.retries),
              Math.round(totals.requests),
              totals.starts * Testbed.RETRY_CREDIT));
      totals.highest.forEach((series, highest) ->
          observations.add(
              new LimitUsage(series, name, MAXIMA.getOrDefault(series, 0L), Math.round(highest))));
    });
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
