package dev.weir.node.foundation.auth;

import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.metrics.MetricGroup;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.Supplier;

/** The metrics of the node's certificates. */
public final class TlsMetrics {

  public static final MetricGroup METRICS = new MetricGroup("TLS");

  public static final Metric LEFT =
      METRICS
          .gauge("weir.tls.certificate.left.seconds")
          .help(
              "Seconds until the first of the node's own certificates expires: that of server.tls,"
                  + " cql.tls, database.tls or cluster.tls.");

  private TlsMetrics() {}

  /** Registers the gauge. */
  public static void register(
      MeterRegistry registry, Supplier<Instant> earliest, InstantSource wall) {
    LEFT.observe(
        registry, () -> (double) Duration.between(wall.instant(), earliest.get()).toSeconds());
  }
}
