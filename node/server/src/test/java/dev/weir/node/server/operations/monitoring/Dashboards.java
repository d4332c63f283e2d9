package dev.weir.node.server.operations.monitoring;

import dev.weir.node.chat.coalesce.FlightMetrics;
import dev.weir.node.chat.ids.LeaseMetrics;
import dev.weir.node.chat.store.StoreMetrics;
import dev.weir.node.foundation.metrics.CommonLabels;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.proxy.statistics.CallMetrics;
import dev.weir.node.proxy.statistics.CqlMetrics;
import dev.weir.node.region.admission.AdmissionMetrics;
import dev.weir.node.region.failover.FailoverMetrics;
import dev.weir.node.region.failover.bridge.BridgeMetrics;
import dev.weir.node.region.ownership.OwnershipMetrics;
import dev.weir.node.region.ownership.route.HotChannelMetrics;
import dev.weir.node.region.ownership.route.RoutingMetrics;
import dev.weir.node.server.admin.RequestMetrics;
import dev.weir.node.server.operations.monitoring.Dashboard.Panel;
import dev.weir.node.server.operations.monitoring.Dashboard.Query;
import java.util.List;

/** Every shipped dashboard. Each answers one question, with its most telling panels first. */
public final class Dashboards {

  private static final String PER_SECOND = "reqps";
  private static final String SHARE = "percentunit";
  private static final String SECONDS = "s";
  private static final String COUNT = "short";

  private static final Dashboard HEALTH =
      new Dashboard(
          "weir",
          "Weir: Is it healthy?",
          List.of(
              panel(
                  "Failed requests",
                  SHARE,
                  "Callers' mistakes do not count. The error budget is 0.1 %.",
                  new Query("failed", failedShare())),
              panel(
                  "Latency",
                  SECONDS,
                  "The time until the response is written. Below 1 ms, only the mean is exact.",
                  latency(RequestMetrics.REQUESTS)),
              panel(
                  "Requests",
                  PER_SECOND,
                  "A forwarded request counts at both nodes.",
                  sumBy("operation", rate(of(RequestMetrics.REQUESTS).count()))),
              panel(
                  "Outcomes",
                  PER_SECOND,
                  "weir errors explains each code.",
                  sumBy("outcome", rate(of(RequestMetrics.REQUESTS).count()))),
              panel(
                  "Circuit breakers",
                  COUNT,
                  "The worst node's state: 0 closed, 1 returning, 2 half-open, 3 open. A remote"
                      + " region keeps its state while it gets no requests.",
                  by("max", "region", of(FailoverMetrics.STATE))),
              panel(
                  "Stale regions",
                  COUNT,
                  "The nodes that get no digests from a remote region. Needs the bridge.",
                  sumBy("region", of(BridgeMetrics.STALE))),
              panel(
                  "Nodes",
                  COUNT,
                  "The region is split while a node sees fewer members than answer.",
                  sum("answering", of(LibraryMetrics.UP)),
                  new Query("fewest seen", "min(%s)".formatted(of(OwnershipMetrics.MEMBERS)))),
              panel(
                  "Shed requests",
                  PER_SECOND,
                  "Requests that admission control refused.",
                  sumBy("priority", rate(of(AdmissionMetrics.REFUSED)))),
              panel(
                  "Free worker numbers",
                  COUNT,
                  "A client without a number asks a node for each message id.",
                  new Query("free", "min(%s)".formatted(of(LeaseMetrics.FREE))),
                  new Query("eighths", "min(%s)".formatted(of(LeaseMetrics.FREE_EIGHTHS)))),
              panel("CPU", SHARE, "Of the node's processors.", perNode(of(LibraryMetrics.CPU))),
              panel(
                  "Heap",
                  "bytes",
                  "Used bytes, including garbage.",
                  perNode(of(LibraryMetrics.MEMORY_USED).where("area", "heap"))),
              panel(
                  "Old generation after collection",
                  SHARE,
                  "Of its limit. It is 0 until the old generation is first collected.",
                  perNode(
                      "%s / %s"
                          .formatted(of(LibraryMetrics.HEAP_LIVE), of(LibraryMetrics.HEAP_LIMIT)))),
              panel(
                  "Collection pauses",
                  SHARE,
                  "The share of time that the garbage collector stops the node.",
                  perNode(rate(of(LibraryMetrics.GC_PAUSES).sum())))));

  private static final Dashboard HOT =
      new Dashboard(
          "weir-hot",
          "Weir: What is hot?",
          List.of(
              panel(
                  "Hot channels: reads from clients",
                  PER_SECOND,
                  "Each node's busiest channels. weir top shows their names.",
                  hotChannels("clients")),
              panel(
                  "Hot channels: reads at the database",
                  PER_SECOND,
                  "A channel that is high here gains little from coalescing.",
                  hotChannels("database")),
              panel(
                  "All reads",
                  PER_SECOND,
                  "The gap between clients and database is what Weir saves.",
                  sumBy("at", rate(of(RoutingMetrics.READS)))),
              panel(
                  "Reads by role",
                  PER_SECOND,
                  "Reads that followed or shared needed no query.",
                  sumBy("role", rate(of(FlightMetrics.READS)))),
              panel(
                  "Reads that could not join",
                  PER_SECOND,
                  "A flight for the same data was running.",
                  sumBy("reason", rate(of(FlightMetrics.REFUSED)))),
              panel(
                  "Waiters",
                  COUNT,
                  "Reads that wait for a flight.",
                  perNode(of(FlightMetrics.WAITERS))),
              panel(
                  "Requests by node",
                  PER_SECOND,
                  "The owner of a hot channel stands out.",
                  perNode(rate(of(RequestMetrics.REQUESTS).count()))),
              panel(
                  "Owned ranges",
                  COUNT,
                  "A node with more ranges owns more channels.",
                  perNode(of(OwnershipMetrics.RANGES).where("state", "owned"))),
              panel(
                  "Routing",
                  PER_SECOND,
                  "sent_on counts requests that did not arrive at their owner.",
                  sumBy("way", rate(of(RoutingMetrics.REQUESTS)))),
              panel(
                  "CQL endpoint",
                  PER_SECOND,
                  "Nodes with cql.share: measure only estimate what they would save."
                      + " weir cql report names the partitions.",
                  sum("reads", rate(of(CqlMetrics.READS))),
                  sum("saved", cqlSaving("%s unless on (instance) %s == 1")),
                  sum("would save", cqlSaving("%s * on (instance) %s")),
                  sum("writes saved", rate(of(CqlMetrics.JOINED_WRITES))))));

  private static final Dashboard DATABASE =
      new Dashboard(
          "weir-database",
          "Weir: What does the database do?",
          List.of(
              panel(
                  "Statement latency",
                  SECONDS,
                  "As the driver sees it. Below 1 ms, only the mean is exact.",
                  latency(LibraryMetrics.STATEMENTS)),
              panel(
                  "Statements",
                  PER_SECOND,
                  "Includes the nodes' probes. Excludes the CQL endpoint.",
                  sum("all", rate(of(LibraryMetrics.STATEMENTS).count())),
                  sum("timed out", rate(of(LibraryMetrics.TIMEOUTS)))),
              panel(
                  "Store events",
                  PER_SECOND,
                  "Many bucket reads per page, or partial pages, point to deleted messages.",
                  sumBy("event", rate(of(StoreMetrics.EVENTS)))),
              panel(
                  "In flight by database node",
                  COUNT,
                  "Statements pile up at a slow database node.",
                  sumBy("node", of(LibraryMetrics.POOL_IN_FLIGHT))),
              panel(
                  "Connections by database node",
                  COUNT,
                  "A database node without connections is down or unreachable.",
                  sumBy("node", of(LibraryMetrics.POOL_CONNECTIONS))),
              panel(
                  "Admission control",
                  COUNT,
                  "The limit falls when the database slows down.",
                  sum("limit", of(AdmissionMetrics.LIMIT)),
                  sum("running", of(AdmissionMetrics.IN_FLIGHT)),
                  sum("waiting", of(AdmissionMetrics.WAITING))),
              panel(
                  "Answers by region",
                  PER_SECOND,
                  "Another region answers during a failover or an evacuation.",
                  sumBy("region", rate(of(FailoverMetrics.REQUESTS)))),
              panel(
                  "Retries and hedges",
                  PER_SECOND,
                  "Extra work that failed and slow requests cause.",
                  sum("retries", rate(of(FailoverMetrics.RETRIES))),
                  sum("hedged flights", rate(of(FlightMetrics.HEDGES)))),
              panel(
                  "Traffic",
                  "Bps",
                  "Between the nodes and the database.",
                  sum("sent", rate(of(LibraryMetrics.BYTES_SENT))),
                  sum("received", rate(of(LibraryMetrics.BYTES_RECEIVED))))));

  private static final String ERRORS = "Includes the callers' mistakes, but no rule's refusals.";
  private static final String BUSY = "The mean number of requests that wait for their answer.";
  private static final String MEAN = "From a request's arrival to its answer.";
  private static final String WRITTEN = "The size of the successful write requests.";

  private static final Dashboard CALLS =
      new Dashboard(
          "weir-tables",
          "Weir: Which tables and logins are busy?",
          List.of(
              panel(
                  "Requests by table",
                  PER_SECOND,
                  "Each plot shows the ten highest. (other) has the tables without a series.",
                  topRate(CallMetrics.TABLE_REQUESTS)),
              panel("Errors by table", PER_SECOND, ERRORS, topRate(CallMetrics.TABLE_ERRORS)),
              panel(
                  "Mean latency by table",
                  SECONDS,
                  MEAN,
                  topMean(CallMetrics.TABLE_SECONDS, CallMetrics.TABLE_REQUESTS)),
              panel(
                  "Requests by login",
                  PER_SECOND,
                  "weir cql statements shows the statements and their callers.",
                  topRate(CallMetrics.LOGIN_REQUESTS)),
              panel("Errors by login", PER_SECOND, ERRORS, topRate(CallMetrics.LOGIN_ERRORS)),
              panel(
                  "Mean latency by login",
                  SECONDS,
                  MEAN,
                  topMean(CallMetrics.LOGIN_SECONDS, CallMetrics.LOGIN_REQUESTS)),
              panel("In flight by table", COUNT, BUSY, topRate(CallMetrics.TABLE_SECONDS)),
              panel("In flight by login", COUNT, BUSY, topRate(CallMetrics.LOGIN_SECONDS)),
              panel("Written by table", "Bps", WRITTEN, topRate(CallMetrics.TABLE_WRITTEN)),
              panel("Written by login", "Bps", WRITTEN, topRate(CallMetrics.LOGIN_WRITTEN))));

  public static final List<Dashboard> ALL = List.of(HEALTH, HOT, DATABASE, CALLS);

  private Dashboards() {}

  private static Panel panel(String title, String unit, String description, Query... queries) {
    return new Panel(title, unit, description, List.of(queries));
  }

  private static Selector of(Metric metric) {
    return Selector.of(metric).inChosenRegion();
  }

  private static String rate(Selector counter) {
    return "rate(%s[$__rate_interval])".formatted(counter);
  }

  private static Query sum(String legend, Object query) {
    return new Query(legend, "sum(%s)".formatted(query));
  }

  private static Query sumBy(String label, Object query) {
    return by("sum", label, query);
  }

  private static Query by(String aggregation, String label, Object query) {
    return new Query("{{" + label + "}}", "%s by (%s) (%s)".formatted(aggregation, label, query));
  }

  /** {@code instance} separates the nodes of releases without the common labels. */
  private static Query perNode(Object query) {
    return new Query(
        "{{" + CommonLabels.NODE + "}} {{instance}}",
        "sum by (%s, instance) (%s)".formatted(CommonLabels.NODE, query));
  }

  private static String cqlSaving(String byMode) {
    return byMode.formatted(rate(of(CqlMetrics.JOINED)), of(CqlMetrics.MEASURING));
  }

  private static Query hotChannels(String at) {
    return top(sumBy("channel", of(HotChannelMetrics.READS).where("at", at)));
  }

  private static Query top(Query all) {
    return new Query(all.legend(), "topk(10, %s)".formatted(all.expression()));
  }

  private static Query rateByLabel(Metric counter) {
    return sumBy(counter.labels().getFirst().name(), rate(of(counter)));
  }

  private static Query topRate(Metric counter) {
    return top(rateByLabel(counter));
  }

  /** Leaves out a series without requests, which has no mean. */
  private static Query topMean(Metric total, Metric requests) {
    Query sum = rateByLabel(total);
    String mean = "%s / (%s > 0)".formatted(sum.expression(), rateByLabel(requests).expression());
    return top(new Query(sum.legend(), mean));
  }

  /** An outcome's series appears with its first request, so a healthy region needs the zero. */
  private static String failedShare() {
    return "(sum(%s) or vector(0)) / sum(%s)"
        .formatted(rate(Alerts.FAILED.inChosenRegion()), rate(Alerts.REQUESTS.inChosenRegion()));
  }

  private static Query[] latency(Metric histogram) {
    Selector all = of(histogram);
    String quantile = "histogram_quantile(%s, sum by (le) (%s))";
    return new Query[] {
      new Query("p99", quantile.formatted("0.99", rate(all.buckets()))),
      new Query("p50", quantile.formatted("0.5", rate(all.buckets()))),
      new Query("mean", "sum(%s) / sum(%s)".formatted(rate(all.sum()), rate(all.count())))
    };
  }
}
