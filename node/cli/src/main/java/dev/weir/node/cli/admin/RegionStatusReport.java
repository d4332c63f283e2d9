package dev.weir.node.cli.admin;

import dev.weir.node.cli.admin.RegionAdminClient.Reply;
import dev.weir.node.cli.command.ExitStatus;
import dev.weir.node.cli.command.Output;
import dev.weir.node.cli.command.TextTable;
import dev.weir.node.cli.command.WatchOption;
import dev.weir.node.server.admin.EpochView;
import dev.weir.node.server.admin.MemberView;
import dev.weir.node.server.admin.NodeView;
import dev.weir.node.server.admin.ReadinessCheck;
import dev.weir.node.server.admin.RegionView;
import dev.weir.node.server.admin.ThrottledView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * The output of {@code weir status}: one node's view of its region, and each member's own status.
 */
final class RegionStatusReport implements WatchOption.Snapshot {

  private static final String READY = "ready";
  private static final String GONE = "gone";

  private final NodeView seen;
  private final Map<String, Reply<NodeView>> replies;
  private final List<RegionView> remoteRegions;
  private final List<ThrottledView> held;

  /**
   * Creates the report.
   *
   * @param seen the view of the contacted node
   * @param replies each member's own status, by name
   * @param remoteRegions the contacted node's view of the remote regions
   * @param held the throttled channels and partitions
   */
  RegionStatusReport(
      NodeView seen,
      Map<String, Reply<NodeView>> replies,
      List<RegionView> remoteRegions,
      List<ThrottledView> held) {
    this.seen = seen;
    this.replies = replies;
    this.remoteRegions = List.copyOf(remoteRegions);
    this.held = held.stream().filter(each -> each.lasts() && each.isFinding()).toList();
  }

  /** Returns the word for the STATE column. */
  static String state(MemberView member) {
    if (!member.present()) {
      return GONE;
    }
    return switch (member.phase()) {
      case MemberView.SERVING -> "up";
      case MemberView.DRAINING -> "DRAINING";
      case "restarting" -> "RESTARTING";
      default -> "?";
    };
  }

  /**
   * Whether every present member is ready, has a healthy database and is not degraded (cut off from
   * most of its region).
   */
  boolean isHealthy() {
    return seen.ready()
        && !seen.degraded()
        && replies.values().stream().noneMatch(reply -> answer(reply, NodeView::degraded))
        && seen.members().stream()
            .filter(MemberView::present)
            .allMatch(member -> health(member).equals(READY));
  }

  /** Whether, beyond {@link #isHealthy}, no member is missing and every database node is up. */
  boolean isComplete() {
    return isHealthy()
        && seen.members().stream().noneMatch(MemberView::missing)
        && databaseNodes().areAllUp();
  }

  private DatabaseNodeTable databaseNodes() {
    return new DatabaseNodeTable(summary().members());
  }

  private static boolean answer(Reply<NodeView> reply, Predicate<NodeView> property) {
    return reply.answer().filter(property).isPresent();
  }

  private Optional<NodeView> view(MemberView member) {
    Reply<NodeView> reply = replies.get(member.node());
    return reply == null ? Optional.empty() : reply.answer();
  }

  private String health(MemberView member) {
    if (member.present() && member.foreign().isPresent()) {
      return "OTHER DATABASE";
    }
    return view(member)
        .map(RegionStatusReport::health)
        .orElse(member.present() ? "unreachable" : absence(member));
  }

  private static String absence(MemberView member) {
    return member.missing() ? "MISSING" : "-";
  }

  private static String health(NodeView view) {
    if (view.degraded()) {
      return "DEGRADED";
    }
    if (view.ready() && StatusSummary.hasDatabaseProblem(view)) {
      return "DATABASE UNHEALTHY";
    }
    return view.ready()
        ? READY
        : "not ready: "
            + view.checks().stream()
                .filter(check -> !check.ok())
                .map(ReadinessCheck::name)
                .collect(Collectors.joining(", "));
  }

  /** Whether the member computes the region's range table. Prefers the member's own view. */
  private boolean isCoordinator(MemberView member) {
    return view(member)
        .flatMap(view ->
            view.members().stream().filter(each -> each.node().equals(view.node())).findFirst())
        .orElse(member)
        .coordinator();
  }

  private List<String> warnings() {
    List<String> warnings = new ArrayList<>();
    held.forEach(each -> warnings.add(ThrottledTable.warning(each)));
    Map<String, NodeView> views = new LinkedHashMap<>(Map.of(seen.node(), seen));
    replies.forEach((node, reply) -> reply.answer().ifPresent(view -> views.put(node, view)));
    views.forEach((node, view) -> {
      view.drivers().flatMap(drivers -> drivers.warning(node)).ifPresent(warnings::add);
      if (view.degraded()) {
        warnings.add(
            "DEGRADED: %s is cut off from most of its region and uses its last range table"
                .formatted(node));
      }
    });
    for (MemberView member : seen.members()) {
      if (member.missing()) {
        warnings.add(
            "%s is missing; start it, or remove it for good with: weir drain %1$s"
                .formatted(member.node()));
      }
      member
          .foreign()
          .filter(_ -> member.present())
          .ifPresent(served ->
              warnings.add(
                  "%s serves %s, so %s sends it no statement"
                      .formatted(member.node(), served, seen.node())));
      Reply<NodeView> reply = replies.get(member.node());
      if (member.present() && reply != null && reply.answer().isEmpty()) {
        warnings.add("%s is unreachable: %s".formatted(member.node(), reply.problem()));
      }
    }
    disagreement(views, RegionStatusReport::epoch)
        .ifPresent(parts ->
            warnings.add(
                "members disagree on the epoch (%s); if this persists, the region is split"
                    .formatted(parts)));
    disagreement(views, RegionStatusReport::presentMembers)
        .ifPresent(
            parts -> warnings.add("members disagree on the membership (%s)".formatted(parts)));
    return warnings;
  }

  /** Lists the nodes by their value of a property; empty if all agree. */
  private static Optional<String> disagreement(
      Map<String, NodeView> views, Function<NodeView, String> property) {
    Map<String, List<String>> nodesByValue = new TreeMap<>();
    views.forEach((node, view) ->
        nodesByValue.computeIfAbsent(property.apply(view), _ -> new ArrayList<>()).add(node));
    return nodesByValue.size() < 2
        ? Optional.empty()
        : Optional.of(
            nodesByValue.entrySet().stream()
                .map(each ->
                    "%s: %s".formatted(String.join(" and ", each.getValue()), each.getKey()))
                .collect(Collectors.joining("; ")));
  }

  private static String presentMembers(NodeView view) {
    return view.members().stream()
        .filter(MemberView::present)
        .map(MemberView::node)
        .collect(Collectors.joining(" "));
  }

  private static String epoch(NodeView view) {
    return view.epoch().map(EpochView::toString).orElse("none");
  }

  @Override
  public int show(Output output) {
    if (output.isJson()) {
      output.json(json());
    } else {
      print(output);
    }
    return isHealthy() ? ExitStatus.OK : ExitStatus.FAILED;
  }

  private StatusSummary summary() {
    return new StatusSummary(
        seen.members().stream()
            .filter(MemberView::present)
            .flatMap(member -> view(member).stream())
            .toList());
  }

  private void print(Output output) {
    long expected =
        seen.members().stream().filter(each -> each.present() || each.missing()).count();
    long healthy =
        seen.members().stream()
            .filter(member -> member.present() && health(member).equals(READY))
            .count();
    String ranges =
        seen.epoch()
            .map(epoch -> "epoch %s, %d ranges, ".formatted(epoch, seen.ranges()))
            .orElse("no range table yet, ");
    boolean proxies = seen.proxy().isPresent();
    String region = proxies && remoteRegions.isEmpty() ? "" : "region " + seen.region() + ": ";
    String head =
        "%s%s%d of %d members healthy".formatted(region, proxies ? "" : ranges, healthy, expected);
    boolean isWhole = isHealthy() && healthy == expected;
    output.line(isWhole ? output.style().green(head) : output.style().red(head));
    summary().print(output);
    (proxies ? proxyTable() : memberTable()).print(output);
    databaseNodes().print(output);
    if (!remoteRegions.isEmpty()) {
      output.line("");
      RegionFormatter.printRemoteRegions(output, remoteRegions);
    }
    seen.decision().ifPresent(decision -> RegionFormatter.printSteps(output, decision));
    for (String warning : warnings()) {
      output.line(output.style().bold(output.style().red(warning)));
    }
  }

  private TextTable proxyTable() {
    TextTable table = TextTable.of("NODE", "CQL", "ADMIN", "STATE", "HEALTH");
    for (MemberView member : seen.members()) {
      table.row(
          member.node(),
          view(member).flatMap(NodeView::proxy).orElse("-"),
          member.admin(),
          state(member),
          health(member));
    }
    return table;
  }

  private TextTable memberTable() {
    TextTable table =
        TextTable.of("NODE", "ADDRESS", "STATE", "HEALTH", "OWNED", "STANDBY", "WEIGHT", "ROLE");
    for (MemberView member : seen.members()) {
      table.row(
          member.node(),
          member.address(),
          state(member),
          health(member),
          member.owned(),
          member.standby(),
          member.weight(),
          isCoordinator(member) ? "coordinator" : "");
    }
    return table;
  }

  private Map<String, Object> json() {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("region", seen.region());
    json.put("seen_by", seen.node());
    json.put("healthy", isHealthy());
    json.put("complete", isComplete());
    summary().addTo(json);
    json.put("database_nodes", databaseNodes().json());
    seen.epoch().ifPresent(epoch -> json.put("epoch", epoch));
    json.put("ranges", seen.ranges());
    json.put("members", seen.members().stream().map(this::json).toList());
    json.put("regions", remoteRegions.stream().map(RegionFormatter::json).toList());
    seen.decision().ifPresent(decision -> json.put("decision", decision));
    json.put("warnings", warnings());
    return json;
  }

  private Map<String, Object> json(MemberView member) {
    Map<String, Object> json = new LinkedHashMap<>();
    json.put("node", member.node());
    json.put("address", member.address());
    json.put("admin", member.admin());
    json.put("state", state(member));
    json.put("health", health(member));
    json.put("present", member.present());
    json.put("missing", member.missing());
    view(member)
        .ifPresent(view -> {
          json.put("ready", view.ready());
          json.put("degraded", view.degraded());
          json.put("checks", view.checks());
          view.decision().ifPresent(decision -> json.put("stance", decision.stance()));
          json.put("database", view.database());
          json.put("p99_us", view.traffic().p99Micros());
          json.put("errors", view.traffic().errorCount());
          view.epoch().ifPresent(epoch -> json.put("epoch", epoch));
        });
    json.put("owned", member.owned());
    json.put("standby", member.standby());
    json.put("weight", member.weight());
    json.put("coordinator", isCoordinator(member));
    return json;
  }
}
