package dev.weir.node.bridge;

import dev.weir.node.metrics.Metric;
import dev.weir.node.metrics.MetricGroup;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Supplier;

/** The metrics of the bridge. */
public final class BridgeMetrics {

  public static final MetricGroup METRICS = new MetricGroup("Bridge");

  private static final Metric DIGESTS =
      METRICS
          .counter("weir.bridge.digests")
          .help("Digests received, including the local region's.");
  private static final Metric MALFORMED =
      METRICS
          .counter("weir.bridge.malformed")
          .help("Bridge messages that were malformed or came from an unknown region.");
  private static final Metric FRESH =
      METRICS
          .gauge("weir.bridge.fresh")
          .help("Remote regions with a digest in the last three seconds.");

  private final Counter received;
  private final Counter malformed;

  BridgeMetrics(MeterRegistry registry, Supplier<RemoteRegionStatuses> regions) {
    received = DIGESTS.counter(registry);
    malformed = MALFORMED.counter(registry);
    FRESH.observe(
        registry,
        () -> (double) regions.get().all().stream().filter(RemoteRegionStatus::isFresh).count());
  }

  void received() {
    received.increment();
  }

  void malformed() {
    malformed.increment();
  }
}
