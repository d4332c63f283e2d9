package dev.weir.node.region.ownership.route;

import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.foundation.metrics.MetricGroup;
import dev.weir.node.region.ownership.route.OwnerRouting.RouteOutcome;
import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.function.Function;

/**
 * Counts how requests reach the Weir node that owns their channel or partition, and how many reads
 * coalescing saves.
 */
public final class RoutingMetrics {

  public static final MetricGroup METRICS = new MetricGroup("Owner routing");

  public static final Metric REQUESTS =
      METRICS
          .counter("weir.route.requests")
          .label("way", RouteOutcome.class)
          .help(
              "Requests served here as owner, standby or neither (foreign); forwarded to the"
                  + " owner (sent_on) or standby (sent_instead); served here because no other"
                  + " node took them (fallen_back); or without an owner (unrouted). CQL"
                  + " statements count only while their partition is hot.");
  public static final Metric READS =
      METRICS
          .counter("weir.reads")
          .label("at", "clients", "database")
          .help(
              "Reads from clients, and reads sent to the database. Summed over a region,"
                  + " their ratio shows what coalescing saves. CQL reads do not count.");

  private final Function<RouteOutcome, Counter> requests;

  public RoutingMetrics(
      MeterRegistry registry, TopChannels clientReads, TopChannels databaseReads) {
    requests = REQUESTS.counters(registry, RouteOutcome.class);
    READS.observe(registry, clientReads::total, "clients");
    READS.observe(registry, databaseReads::total, "database");
  }

  /** Counts one request. */
  public void routed(RouteOutcome outcome) {
    requests.apply(outcome).increment();
  }
}
