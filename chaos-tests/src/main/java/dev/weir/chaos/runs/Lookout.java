package dev.weir.chaos.runs;

import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.evidence.Amplification;
import dev.weir.chaos.evidence.Maximum;
import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.evidence.Queries;
import dev.weir.chaos.evidence.ReadCounts;
import dev.weir.chaos.evidence.ReadLog;
import dev.weir.messages.Ticker;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Samples the nodes' metrics every second, for checks that the history cannot support. */
final class Lookout implements AutoCloseable {

  private static final long PAUSE_MILLIS = 1_000;

  /** The default limits, by metric series. */
  private static final Map<String, Long> MAXIMA =
      Map.of(
          "weir_flight_waiters", 200_000L,
          "weir_server_connections", 10_000L);

  /** One node's totals since the start of the run, across restarts. */
  private static final class Account {
    private double lastRetries;
    private double lastRequests;
    private double retries;
    private double requests;
    private long lives;
    private ReadCounts lastReads = ReadCounts.NONE;
    private ReadCounts reads = ReadCounts.NONE;
    private final Map<String, Double> highest = new LinkedHashMap<>();
  }

  private final Map<NodePlan, Account> accounts = new LinkedHashMap<>();
  private final ReadLog reads = new ReadLog();
  private final Ticker ticker;
  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("lookout").factory());

  /** Starts sampling. */
  Lookout(List<NodePlan> nodes, Ticker ticker) {
    this.ticker = ticker;
    nodes.forEach(node -> accounts.put(node, new Account()));
    var _ = scheduler.scheduleWithFixedDelay(this::look, 0, PAUSE_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void look() {
    accounts.forEach((node, account) -> {
      NodeMetrics metrics = NodeMetrics.of(node);
      if (metrics.sum("weir_") > 0) {
        synchronized (this) {
          look(account, metrics);
        }
      }
    });
    synchronized (this) {
      reads.add(
          ticker.nanos(),
          accounts.values().stream()
              .map(account -> account.reads)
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

  private static void look(Account account, NodeMetrics metrics) {
    double retries =
        metrics.sum("weir_failover_retries_total")
            + metrics.sum("weir_failover_hedges_total")
            + metrics.sum("weir_flight_hedges_total");
    double requests = metrics.sum("weir_requests_seconds_count{");
    boolean isNew = account.lives == 0 || requests < account.lastRequests;
    ReadCounts reads = reads(metrics, retries);
    if (account.lives > 0) {
      account.reads = account.reads.and(isNew ? reads : reads.since(account.lastReads));
      account.retries += isNew ? retries : retries - account.lastRetries;
      account.requests += isNew ? requests : requests - account.lastRequests;
    }
    account.lives += isNew ? 1 : 0;
    account.lastReads = reads;
    account.lastRetries = retries;
    account.lastRequests = requests;
    MAXIMA
        .keySet()
        .forEach(series -> account.highest.merge(series, metrics.value(series), Math::max));
  }

  /**
   * Adds the samples to the observations.
   *
   * @param storms periods in which most reads requested the same page
   */
  synchronized void tell(Observations observations, List<Period> storms) {
    observations.queried(new Queries("all nodes", false, reads.all()));
    storms.forEach(
        storm -> observations.queried(new Queries("all nodes in a storm", true, reads.in(storm))));
    accounts.forEach((node, account) -> {
      String name = node.id().toString();
      observations.amplified(
          new Amplification(
              name,
              Math.round(account.retries),
              Math.round(account.requests),
              account.lives * Testbed.RETRY_CREDIT));
      account.highest.forEach((series, highest) ->
          observations.limited(
              new Maximum(series, name, MAXIMA.getOrDefault(series, 0L), Math.round(highest))));
    });
  }

  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
