package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Tls;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.metrics.MetricGroup;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;

/** The metrics of the node's certificate. */
public final class TlsMetrics {

  public static final MetricGroup METRICS = new MetricGroup("TLS");

  public static final Metric LEFT =
      METRICS
          .gauge("weir.tls.certificate.left.seconds")
          .help("Seconds until the first certificate in server.tls.certificate expires.");

  private TlsMetrics() {}

  /** Registers the gauge. */
  public static void register(MeterRegistry registry, Tls tls, InstantSource wall) {
    LEFT.observe(
        registry,
        () ->
            tls.expiry()
                .map(expiry -> (double) Duration.between(wall.instant(), expiry).toSeconds())
                .orElse(Double.NaN));
  }
}
