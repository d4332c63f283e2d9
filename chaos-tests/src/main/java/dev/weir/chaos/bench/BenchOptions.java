package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.RoundPlan;
import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/**
 * The options of {@code weir bench run}. Each scenario uses those that apply to it.
 *
 * @param rounds rounds per contender; empty for the scenario's default
 * @param warmUp maximum warm-up windows per contender; empty for the scenario's default
 * @param perSecond rate of open-loop loads; empty for the scenario's default
 * @param nodeJvm extra JVM flags for the node
 */
record BenchOptions(
    int messages,
    OptionalInt rounds,
    OptionalInt warmUp,
    int concurrency,
    OptionalDouble perSecond,
    long operations,
    List<String> drills,
    List<String> cases,
    List<String> nodeJvm) {

  BenchOptions {
    drills = List.copyOf(drills);
    cases = List.copyOf(cases);
    nodeJvm = List.copyOf(nodeJvm);
  }

  /** Applies the options to a scenario's own plan. */
  RoundPlan plan(RoundPlan defaults) {
    return new RoundPlan(
        rounds.orElse(defaults.rounds()), defaults.window(), warmUp.orElse(defaults.warmUp()));
  }
}
