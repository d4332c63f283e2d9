package dev.weir.node.chat.ids;

import dev.weir.client.ids.EighthGrant;
import dev.weir.client.ids.Grant;
import dev.weir.client.ids.WorkerGrant;
import dev.weir.messages.Deadline;
import dev.weir.messages.Ticker;
import dev.weir.node.chat.store.lease.LeaseSlots;
import dev.weir.node.chat.store.lease.WorkerLeases;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.metrics.MetricGroup;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * The metrics of {@linkplain WorkerLeases leased worker numbers}, which keep message ids unique.
 */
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
              ("The region's whole worker numbers that clients can still lease, of %d. A number"
                      + " that is divided into eighths is not free. A scrape starts a new count at"
                      + " most every %d s. NaN until the database has answered.")
                  .formatted(WorkerLeases.FOR_CLIENTS, FreeWorkerNumbers.INTERVAL.toSeconds()));
  public static final Metric FREE_EIGHTHS =
      METRICS
          .gauge("weir.leases.free.eighths")
          .help(
              ("The region's eighths of worker numbers that clients can still lease, of %d. It"
                      + " includes those of free numbers, and is counted with them.")
                  .formatted(WorkerLeases.FOR_CLIENTS * EighthGrant.PER_WORKER));

  private final Ticker ticker;
  private final Counter granted;
  private final Counter refused;

  /**
   * When the latest lease of each {@linkplain LeaseSlots slot} expires. Bounded by the region's
   * slots.
   */
  private final Map<Integer, Deadline> expiries = new ConcurrentHashMap<>();

  LeaseMetrics(MeterRegistry registry, Ticker ticker) {
    this.ticker = ticker;
    granted = GRANTED.counter(registry);
    refused = REFUSED.counter(registry);
    HELD.observe(registry, this::held);
  }

  void granted(Grant grant) {
    granted.increment();
    int slot =
        switch (grant) {
          case WorkerGrant whole -> whole.lease().worker();
          case EighthGrant part -> LeaseSlots.of(part.lease().worker(), part.eighth());
        };
    expiries.put(slot, new Deadline(ticker.nanos() + grant.left().toNanos()));
  }

  void refused() {
    refused.increment();
  }

  void returned(int slot) {
    expiries.remove(slot);
  }

  private int held() {
    expiries.values().removeIf(expiry -> expiry.hasPassed(ticker));
    return expiries.size();
  }
}
