package dev.weir.node.server.operations;

import dev.weir.node.proxy.CqlEndpoint;
import dev.weir.node.proxy.rules.Action;
import dev.weir.node.proxy.statistics.CqlReport;
import dev.weir.node.server.admin.CqlView;
import dev.weir.node.server.admin.DriversView;
import dev.weir.node.server.admin.RecentRequests;
import dev.weir.node.server.admin.RuleSavings;
import dev.weir.node.server.operations.rules.RuleOptions;
import dev.weir.topology.NodeAddress;
import java.util.Optional;

/** Maps the CQL endpoint's counts to their form in the admin API. */
public final class CqlViewMapper {

  private CqlViewMapper() {}

  /** Returns the view of the endpoint that drivers reach at {@code address}. */
  public static CqlView of(String node, NodeAddress address, CqlEndpoint endpoint) {
    // Read in this order, no count exceeds the one that it is a part of.
    RuleSavings byRules = byRules(endpoint);
    CqlReport report = endpoint.report();
    return new CqlView(
        node,
        Optional.of(address.toString()),
        report.coalescing(),
        report.seconds(),
        report.reads(),
        report.coalescable(),
        report.joined(),
        report.partitions().stream().map(CqlViewMapper::view).toList(),
        byRules);
  }

  /** Returns the counters of the queries that the endpoint saves, for {@link RecentRequests}. */
  public static RecentRequests.CqlSaving saving(CqlEndpoint endpoint) {
    return new RecentRequests.CqlSaving(
        endpoint::saved, endpoint.isMeasuring(), () -> byRules(endpoint));
  }

  private static RuleSavings byRules(CqlEndpoint endpoint) {
    return new RuleSavings(
        endpoint.savedByRules(),
        endpoint.reused(),
        endpoint.rules().inForce().stream()
            .filter(rule -> !rule.dryRun())
            .filter(rule ->
                rule.action() instanceof Action.MaxAge
                    || rule.action() instanceof Action.Coalescing)
            .map(rule ->
                new RuleSavings.Rule(
                    rule.id(),
                    rule.action().kind(),
                    rule.action().value(),
                    RuleOptions.describe(rule.target())))
            .toList());
  }

  private static CqlView.Partition view(CqlReport.Partition partition) {
    return new CqlView.Partition(
        partition.table(),
        partition.key(),
        partition.reads(),
        partition.joined(),
        partition.callers().stream()
            .map(caller -> new CqlView.Caller(caller.name(), caller.reads()))
            .toList());
  }

  public static DriversView drivers(CqlEndpoint endpoint) {
    return new DriversView(endpoint.permits().drivers(), endpoint.permits().maxDrivers());
  }
}
