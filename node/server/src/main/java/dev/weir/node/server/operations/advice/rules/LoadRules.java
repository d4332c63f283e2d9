package dev.weir.node.server.operations.advice.rules;

import static java.util.Comparator.comparingLong;
import static java.util.stream.Collectors.joining;

import dev.weir.node.server.admin.ThrottledView;
import dev.weir.node.server.operations.advice.Advice;
import dev.weir.node.server.operations.advice.MaxAgeRule;
import dev.weir.node.server.operations.advice.Rule;
import dev.weir.node.server.operations.telemetry.DeploymentSnapshot;
import dev.weir.node.server.operations.telemetry.DeploymentSnapshot.HistoryPoint;
import dev.weir.node.server.operations.telemetry.HotKey;
import dev.weir.node.server.operations.telemetry.NodeDetails;
import dev.weir.node.server.operations.telemetry.NodeState;
import dev.weir.node.server.operations.telemetry.Rates;
import dev.weir.node.server.operations.telemetry.RegionState;
import dev.weir.node.server.operations.telemetry.RegionState.Freshness;
import dev.weir.node.server.operations.telemetry.RuleState;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The advice rules about the load: too much of it, where it goes, and what Weir saves on it. */
final class LoadRules {

  /** Per second and region. A lighter load has few overlapping reads, and says nothing. */
  static final int MIN_READS = 200;

  private static final int HOT_READS = 1_000;
  private static final int REFUSED_PERCENT = 1;
  private static final int SAVED_PERCENT = 1;
  private static final int SAVINGS_SECONDS = 30;

  private LoadRules() {}

  static Stream<Advice> apply(DeploymentSnapshot snapshot) {
    return Stream.of(
            snapshot.regions().stream()
                .filter(LoadRules::isOverloaded)
                .map(region -> overload(region, snapshot)),
            snapshot.hot().stream()
                .filter(hot -> hot.kind() == HotKey.Kind.CHANNEL && hot.reads() >= HOT_READS)
                .map(hot -> hotChannel(hot, snapshot)),
            snapshot.held().stream()
                .filter(throttled -> throttled.lasts() && throttled.isFinding())
                .map(throttled -> throttled(throttled, snapshot)),
            noSavings(snapshot).stream())
        .flatMap(findings -> findings);
  }

  private static boolean isOverloaded(RegionState region) {
    Rates rates = region.rates();
    return region.freshness() == Freshness.FRESH
        && rates.refused() > 0
        && 100 * rates.refused() >= REFUSED_PERCENT * rates.requests();
  }

  private static Advice overload(RegionState region, DeploymentSnapshot snapshot) {
    String worst =
        snapshot.nodes().stream()
            .filter(node -> node.region().equals(region.region()) && node.details().isPresent())
            .max(comparingLong(node -> node.details().orElseThrow().rates().refused()))
            .map(LoadRules::refusals)
            .orElse("");
    String busiest =
        snapshot.hot().stream()
            .filter(hot -> hot.kind() == HotKey.Kind.CHANNEL && hot.queries() > 0)
            .max(comparingLong(HotKey::queries))
            .map(hot ->
                " Channel %s causes the most queries, %,d/s.%s"
                    .formatted(hot.key(), hot.queries(), callers(hot)))
            .orElse("");
    return Rule.OVERLOAD.advice(
        region.region(),
        "%s refuses requests, because its database or its nodes cannot keep up."
            .formatted(snapshot.nameOf(region.region())),
        "%,d of %,d requests/s are refused.%s%s"
            .formatted(region.rates().refused(), region.rates().requests(), worst, busiest),
        Commands.in(region.region(), snapshot, "weir top"));
  }

  private static String refusals(NodeState node) {
    NodeDetails details = node.details().orElseThrow();
    return " %s refuses %,d/s, with %,d in flight and a limit of %,d."
        .formatted(node.node(), details.rates().refused(), details.inFlight(), details.limit());
  }

  private static Advice throttled(ThrottledView throttled, DeploymentSnapshot snapshot) {
    String requests = throttled.writes() ? "writes" : "reads";
    String counts =
        throttled.measured()
            ? "%,d %s would have waited, and %,d other requests would have passed them."
                .formatted(throttled.held(), requests, throttled.spared())
            : "%,d %s were throttled for about %,d ms, and %,d refused. %,d other requests bypassed the queue."
                .formatted(
                    throttled.held(),
                    requests,
                    throttled.meanWaitMicros() / 1_000,
                    throttled.refused(),
                    throttled.spared());
    String callers =
        throttled.callers().stream()
            .limit(HotKey.MAX_CALLERS)
            .map(caller -> "%s (%,d)".formatted(caller.name(), caller.held()))
            .collect(joining(", "));
    String evidence =
        callers.isEmpty() ? counts : "%s Busiest callers: %s.".formatted(counts, callers);
    String marks = MaxAgeRule.marks(maxAgeRules(throttled.region(), snapshot), throttled);
    return Rule.HELD_PARTITION.advice(
        throttled.meansOverload() ? throttled.where() : throttled.subject(),
        causeOf(throttled, requests),
        marks.isEmpty() ? evidence : "%s Rules: %s.".formatted(evidence, marks),
        Commands.in(throttled.region(), snapshot, "weir top"));
  }

  private static String causeOf(ThrottledView throttled, String requests) {
    if (throttled.meansOverload()) {
      return "The %s of many partitions overload %s. Slow their callers down, or add capacity."
          .formatted(requests, throttled.where());
    }
    String effect =
        throttled.measured()
            ? "Set cql.protect to on, and remove any --protect rule, so that they cannot delay"
                + " other partitions."
            : "Weir throttles them to protect other partitions. Slow their callers down.";
    return throttled
        .whyItYields()
        .map(why ->
            "The %s of %s %s, because %s. %s"
                .formatted(
                    requests,
                    throttled.subject(),
                    throttled.measured() ? "would yield" : "yield",
                    why,
                    effect))
        .orElse(
            "The %s of %s congest %s. %s"
                .formatted(requests, throttled.subject(), throttled.where(), effect));
  }

  private static List<MaxAgeRule> maxAgeRules(String region, DeploymentSnapshot snapshot) {
    return Optional.ofNullable(snapshot.cql().get(region)).stream()
        .flatMap(activity -> activity.rules().stream())
        .filter(RuleState::reusesAnswers)
        .map(rule ->
            new MaxAgeRule(
                rule.table(),
                rule.partition(),
                !(rule.statement() + rule.caller() + rule.login().orElse("")).isEmpty(),
                rule.value()))
        .toList();
  }

  private static Advice hotChannel(HotKey hot, DeploymentSnapshot snapshot) {
    List<String> regions =
        snapshot.nodes().stream()
            .filter(node -> hot.owners().contains(node.node()))
            .map(NodeState::region)
            .toList();
    boolean readHere = regions.isEmpty() || regions.contains(snapshot.region());
    return Rule.HOT_CHANNEL.advice(
        hot.key(),
        "Channel %s is hot. Weir saves %d %% of its queries."
            .formatted(hot.key(), hot.savedPercent()),
        "%,d reads/s cause %,d queries/s.%s".formatted(hot.reads(), hot.queries(), callers(hot)),
        Commands.in(readHere ? snapshot.region() : regions.getFirst(), snapshot, "weir top"));
  }

  private static String callers(HotKey hot) {
    return hot.callers().isEmpty()
        ? ""
        : hot.callers().stream()
            .map(caller -> "%s (%,d/s)".formatted(caller.name(), caller.reads()))
            .collect(joining(", ", " Busiest callers: ", "."));
  }

  /**
   * Evaluates all regions together, because failover moves queries between them. CQL endpoints
   * evaluate their own reads, because they may only be measuring.
   */
  private static Optional<Advice> noSavings(DeploymentSnapshot snapshot) {
    List<HistoryPoint> history = snapshot.history();
    List<HistoryPoint> recent =
        history.subList(Math.max(0, history.size() - SAVINGS_SECONDS), history.size());
    long reads = recent.stream().mapToLong(point -> point.rates().clientReads()).sum();
    long queries = recent.stream().mapToLong(point -> point.rates().databaseReads()).sum();
    if (reads < (long) MIN_READS * SAVINGS_SECONDS * Math.max(1, snapshot.regions().size())
        || 100 * (reads - queries) >= SAVED_PERCENT * reads
        || snapshot.hot().stream()
            .anyMatch(hot -> hot.kind() == HotKey.Kind.PARTITION && hot.reads() > 0)) {
      return Optional.empty();
    }
    return Optional.of(
        Rule.NO_SAVINGS.advice(
            "deployment",
            "Weir saves nothing on this load: almost no reads overlap, and each pays for an extra"
                + " hop. If your peak looks the same, you do not need Weir's coalescing.",
            "%,d reads caused %,d queries in %d s.".formatted(reads, queries, recent.size()),
            "weir top"));
  }
}
