package dev.weir.node.server.operations.advice.rules;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.toList;

import dev.weir.node.server.operations.advice.Advice;
import dev.weir.node.server.operations.telemetry.DeploymentSnapshot;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.stream.Stream;

/** Keeps the current advice for the whole deployment. */
public final class Advisor {

  /** A fault of 500 nodes must not fill the screen. */
  static final int MAX_PER_RULE = 5;

  private final Debouncer debouncer = new Debouncer();
  private final FailureRules failures = new FailureRules();
  private volatile List<Advice> current = List.of();

  /** Applies all rules. One thread calls this for each new snapshot. */
  public void update(DeploymentSnapshot snapshot, long nowNanos) {
    NodeRules nodeRules = new NodeRules(snapshot);
    List<Advice> holding =
        Stream.of(
                RegionRules.apply(snapshot),
                nodeRules.apply(),
                LoadRules.apply(snapshot),
                failures.apply(snapshot, nowNanos))
            .flatMap(findings -> findings)
            .toList();
    current =
        debouncer.update(holding, nowNanos).stream()
            // A lingering finding must not contradict a newer one.
            .filter(nodeRules::stands)
            .sorted(Advice.WORST_FIRST)
            .collect(groupingBy(Advice::rule, LinkedHashMap::new, toList()))
            .values()
            .stream()
            .flatMap(Advisor::limited)
            .toList();
  }

  /** Returns the advice, worst first. Does not block. */
  public List<Advice> current() {
    return current;
  }

  /** The last finding that is shown counts those that are left out. */
  private static Stream<Advice> limited(List<Advice> ofOneRule) {
    if (ofOneRule.size() <= MAX_PER_RULE) {
      return ofOneRule.stream();
    }
    Advice last = ofOneRule.get(MAX_PER_RULE - 1);
    String cause =
        "%s The same holds for %,d more.".formatted(last.cause(), ofOneRule.size() - MAX_PER_RULE);
    return Stream.concat(
        ofOneRule.stream().limit(MAX_PER_RULE - 1),
        Stream.of(
            new Advice(
                last.rule(),
                last.severity(),
                last.subject(),
                cause,
                last.evidence(),
                last.command())));
  }
}
