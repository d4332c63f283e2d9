package dev.weir.node.ids;

import dev.weir.messages.Deadline;
import dev.weir.messages.Ticker;
import dev.weir.messages.WorkerGrant;
import dev.weir.messages.WorkerLease;
import dev.weir.node.metrics.Metric;
import dev.weir.node.metrics.MetricGroup;
import dev.weir.node.store.WorkerLeases;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** The metrics of worker leases. */
public final class LeaseMetrics {

  public static final MetricGroup METRICS = new MetricGroup("Worker leases");

  private static final Metric GRANTED =
      METRICS.counter("weir.leases.granted").help("Leases that this node granted or renewed.");
  private static final Metric REFUSED =
      METRICS.counter("weir.leases.refused").help("Lease requests that failed.");
  private static final Metric HELD =
      METRICS
          .gauge("weir.leases.held")
          .help("Unexpired leases granted by this node, including its own.");
  public static final Metric FREE =
      METRICS
          .gauge("weir.leases.free")
          .help(
              ("The region's worker numbers that clients can still lease, of %d. A scrape starts a"
                      + " new count at most every %d s. NaN until the database has answered.")
                  .formatted(WorkerLeases.FOR_CLIENTS, FreeWorkerNumbers.INTERVAL.toSeconds()));

  private final Ticker ticker;
  private final Counter granted;
  private final Counter refused;

  /** When each worker number's latest lease expires. Bounded by the region's worker numbers. */
  private final Map<Integer, Deadline> expiries = new ConcurrentHashMap<>();

  LeaseMetrics(MeterRegistry registry, Ticker ticker) {
    this.ticker = ticker;
    granted = GRANTED.counter(registry);
    refused = REFUSED.counter(registry);
    HELD.observe(registry, this::held);
  }

  void granted(WorkerGrant grant) {
    granted.increment();
    expiries.put(grant.lease().worker(), new Deadline(ticker.nanos() + grant.left().toNanos()));
  }

  void refused() {
    refused.increment();
  }

  void returned(WorkerLease lease) {
    expiries.remove(lease.worker());
  }

  private int held() {
    expiries.values().removeIf(expiry -> expiry.hasPassed(ticker));
    return expiries.size();
  }
}
