package dev.weir.node.proxy.statistics;

import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.metrics.MetricGroup;
import dev.weir.node.proxy.rules.CoalescingMode;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.DoubleSupplier;
import java.util.function.Function;

/** The metrics of the CQL endpoint. */
public final class CqlMetrics {
  /** Why a request or a connection was refused. */
  public enum Refusal {
    CONNECTIONS,
    MEMORY,
    TOO_LARGE,
    SLOW_DRIVER,
    DRAINING,
    NO_DATABASE,
    UNAUTHENTICATED,
    MALFORMED,
    REJECTED,
    RULE
  }

  public static final MetricGroup METRICS = new MetricGroup("CQL endpoint");
  private static final Metric REQUESTS =
      METRICS
          .counter("weir.cql.requests")
          .help("Frames from drivers and peers, including handshakes and heartbeats.");
  public static final Metric READS =
      METRICS.counter("weir.cql.reads").help("SELECT statements, except those on system tables.");
  private static final Metric COALESCABLE =
      METRICS.counter("weir.cql.reads.shareable").help("Reads that were allowed to coalesce.");
  public static final Metric JOINED =
      METRICS
          .counter("weir.cql.reads.joined")
          .help(
              "Reads answered by another read's query. With cql.share: measure, reads that would"
                  + " have been.");
  private static final Metric REUSED =
      METRICS
          .counter("weir.cql.reads.reused")
          .help("Joined reads whose query started before they arrived, under a rule with max-age.");
  private static final Metric BATCHES =
      METRICS
          .counter("weir.cql.writes.batches")
          .help("Batches that carried the coalesced writes of a hot partition.");

  public static final Metric JOINED_WRITES =
      METRICS
          .counter("weir.cql.writes.joined")
          .help(
              "Writes that needed no request of their own, because they left in another write's"
                  + " batch.");

  private static final Metric MEASURED_WRITES =
      METRICS
          .counter("weir.cql.writes.measured")
          .help(
              "An estimate of the writes that would have joined a batch, where coalescing or"
                  + " protection is only measured.");

  private static final Metric FALLBACKS =
      METRICS
          .counter("weir.cql.fallbacks")
          .help("Answers with the fallback mark of cql.failover: auto.");
  public static final Metric MEASURING =
      METRICS
          .gauge("weir.cql.measuring")
          .help("1 with cql.share: measure, where the saving is an estimate; otherwise 0.");
  private static final Metric RETRIES =
      METRICS
          .counter("weir.cql.retries")
          .help(
              "Reads and idempotent writes sent a second time, because their database node failed"
                  + " or was late.");
  private static final Metric RECONNECTS =
      METRICS.counter("weir.cql.reconnects").help("Database connections that were lost.");
  private static final Metric EVICTIONS =
      METRICS
          .counter("weir.cql.prepared.evictions")
          .help("Prepared statements that were evicted, because cql.prepared-cache was full.");
  public static final Metric REFUSED =
      METRICS
          .counter("weir.cql.refused")
          .label("reason", Refusal.class)
          .help("Requests and connections that the endpoint refused or closed.");
  private static final Metric CONNECTIONS =
      METRICS.gauge("weir.cql.connections").help("Connections of drivers and peers.");
  public static final Metric DRIVERS =
      METRICS.gauge("weir.cql.drivers").help("Connections that count against cql.connections.");
  public static final Metric MAX_DRIVERS =
      METRICS.gauge("weir.cql.drivers.limit").help("The value of cql.connections in force.");
  public static final Metric POOLED =
      METRICS.gauge("weir.cql.database.connections").help("Pooled database connections.");
  public static final Metric NODES_LEFT =
      METRICS
          .gauge("weir.cql.database.nodes.left")
          .help(
              "Local database nodes that the endpoint avoids, because they are down, failing or"
                  + " slow.");
  private static final Metric BUFFERED =
      METRICS
          .gauge("weir.cql.buffered.bytes")
          .help("Memory held by unanswered requests and unread answers.");

  public final Counter requests;
  public final Counter reads;
  public final Counter coalescable;
  public final Counter joined;
  public final Counter reused;
  public final Counter batches;
  public final Counter joinedWrites;
  public final Counter measuredWrites;
  public final Counter fallbacks;
  public final Counter retries;
  public final Counter reconnects;
  public final Counter evictions;
  public final CallMetrics calls;
  private final Function<Refusal, Counter> refused;

  public CqlMetrics(
      MeterRegistry registry,
      CoalescingMode coalescing,
      DoubleSupplier connections,
      DoubleSupplier bufferedBytes) {
    requests = REQUESTS.counter(registry);
    reads = READS.counter(registry);
    coalescable = COALESCABLE.counter(registry);
    joined = JOINED.counter(registry);
    reused = REUSED.counter(registry);
    batches = BATCHES.counter(registry);
    joinedWrites = JOINED_WRITES.counter(registry);
    measuredWrites = MEASURED_WRITES.counter(registry);
    fallbacks = FALLBACKS.counter(registry);
    retries = RETRIES.counter(registry);
    reconnects = RECONNECTS.counter(registry);
    evictions = EVICTIONS.counter(registry);
    calls = new CallMetrics(registry);
    refused = REFUSED.counters(registry, Refusal.class);
    MEASURING.observe(registry, () -> coalescing == CoalescingMode.MEASURE ? 1 : 0);
    CONNECTIONS.observe(registry, connections);
    BUFFERED.observe(registry, bufferedBytes);
  }

  public long refusals(Refusal reason) {
    return (long) refused.apply(reason).count();
  }

  public void refused(Refusal reason) {
    refused.apply(reason).increment();
  }
}
