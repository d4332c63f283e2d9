package dev.weir.node.server.operations.console;

import dev.weir.node.foundation.metrics.LatencyHistogram;
import dev.weir.node.foundation.requests.SlowRequest;
import dev.weir.node.server.admin.DatabaseNodeView;
import dev.weir.node.server.operations.advice.Advice;
import dev.weir.node.server.operations.advice.Rule;
import dev.weir.node.server.operations.telemetry.CqlActivity;
import dev.weir.node.server.operations.telemetry.DeploymentSnapshot;
import dev.weir.node.server.operations.telemetry.HotKey;
import dev.weir.node.server.operations.telemetry.RuleState;
import dev.weir.node.server.operations.telemetry.StatementRates;
import dev.weir.node.server.operations.telemetry.StatementTotal;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Turns the newest telemetry snapshot into the {@link Tables} that the web console shows. One
 * thread only.
 */
final class PageTables {

  /** The table of channel names, which only readers of all channels get. */
  static final String NAMES = "names";

  private static final List<Runbook> RUNBOOKS =
      Stream.of(Rule.values()).map(rule -> new Runbook(rule.toString(), rule.runbook())).toList();

  private final Console.Sources sources;
  private @Nullable DeploymentSnapshot snapshot;
  private List<Advice> advice = List.of();
  private Tables tables = Tables.EMPTY;

  /** The only row of its table. */
  record Page(
      Banner banner,
      String node,
      String region,
      String contact,
      Optional<String> cql,
      long atMillis,
      boolean proxy) {}

  /** A slow request whose channel is text, because JavaScript's numbers have 53 bits. */
  record Slow(
      long atMillis,
      String region,
      String node,
      String operation,
      Optional<String> channel,
      Optional<String> statement,
      Optional<String> statementId,
      String caller,
      long micros,
      String outcome,
      String error,
      String traceId,
      String explanation) {}

  /** The section of the runbooks for a kind of finding. */
  record Runbook(String rule, String section) {}

  /** The number of a region's CQL endpoints that report, and of its rules, listed or not. */
  record Endpoints(String region, int nodes, int ruleCount) {}

  private record StatementRow(
      String region, StatementRates statement, long p50Micros, long p99Micros) {}

  private record RuleRow(String region, RuleState rule) {}

  /** A statement's totals since the start. */
  record TotalRow(String region, StatementTotal statement) {}

  PageTables(Console.Sources sources) {
    this.sources = sources;
  }

  /** Returns the same object until the snapshot or the advice changes. */
  @SuppressWarnings("ReferenceEquality") // Comparing two snapshots' contents would save nothing.
  Tables newest() {
    DeploymentSnapshot newSnapshot = sources.snapshot().get();
    List<Advice> newAdvice = sources.advice().get();
    if (newSnapshot != snapshot || !newAdvice.equals(advice)) {
      tables = of(newSnapshot, newAdvice);
      snapshot = newSnapshot;
      advice = newAdvice;
    }
    return tables;
  }

  private Tables of(DeploymentSnapshot all, List<Advice> findings) {
    Page page =
        new Page(
            sources.banner(),
            all.node(),
            all.region(),
            sources.contact().toString(),
            sources.cql().map(NodeAddress::toString),
            all.atMillis(),
            sources.proxy());
    List<Slow> slow = all.slow().stream().map(PageTables::slow).toList();
    return cql(all.cql())
        .withOrdered("page", List.of(page))
        .withOrdered("runbooks", RUNBOOKS)
        .withOrdered("advice", findings)
        .withOrdered("regions", all.regions())
        .withOrdered("hot", all.hot())
        .withOrdered("held", all.held())
        .with("history", all.history(), point -> Long.toString(point.atMillis()))
        .with("nodes", all.nodes(), node -> node.region() + "/" + node.node())
        .with("database", sources.databaseNodes().get(), DatabaseNodeView::address)
        .with("slow", slow, row -> row.atMillis() + "/" + row.hashCode())
        .with("events", all.events(), event -> event.atMillis() + "/" + event.hashCode())
        .with(NAMES, sources.names().of(channels(all)), HotChannelNames.Name::channel);
  }

  private static Tables cql(Map<String, CqlActivity> regions) {
    List<Endpoints> endpoints = new ArrayList<>();
    List<StatementRow> statements = new ArrayList<>();
    List<RuleRow> rules = new ArrayList<>();
    List<TotalRow> totals = new ArrayList<>();
    regions.forEach((region, cql) -> {
      endpoints.add(new Endpoints(region, cql.nodes(), cql.ruleCount()));
      cql.rules().forEach(rule -> rules.add(new RuleRow(region, rule)));
      cql.totals().orElse(List.of()).forEach(each -> totals.add(new TotalRow(region, each)));
      for (StatementRates each : cql.statements()) {
        LatencyHistogram latency = each.latency();
        statements.add(
            new StatementRow(
                region, each, latency.percentileMicros(50), latency.percentileMicros(99)));
      }
    });
    return Tables.EMPTY
        .with("endpoints", endpoints, Endpoints::region)
        .with("statements", statements, row -> row.region() + "/" + row.statement().id())
        .with("totals", totals, row -> row.region() + "/" + row.statement().id())
        .with("rules", rules, row -> row.region() + "/" + row.rule().id());
  }

  private static List<ChannelId> channels(DeploymentSnapshot all) {
    return Stream.of(
            all.held().stream().flatMap(throttled -> throttled.channel().stream()),
            all.hot().stream()
                .filter(hot -> hot.kind() == HotKey.Kind.CHANNEL)
                .map(hot -> new ChannelId(Long.parseLong(hot.key()))),
            all.slow().stream().flatMap(slow -> slow.request().channel().stream()))
        .flatMap(channels -> channels)
        .toList();
  }

  private static Slow slow(DeploymentSnapshot.Slow slow) {
    SlowRequest request = slow.request();
    return new Slow(
        request.atMillis(),
        slow.region(),
        slow.node(),
        request.operation(),
        request.channel().map(ChannelId::toString),
        request.statement(),
        request.statementId(),
        request.caller(),
        request.micros(),
        request.outcome(),
        request.error(),
        request.traceId(),
        request.explanation());
  }
}
