package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.RoundPlan;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/**
 * The options of {@code weir bench run}. Each scenario uses those that apply to it.
 *
 * @param messages messages per round; empty for the scenario's default
 * @param rounds rounds per contender; empty for the scenario's default
 * @param warmUp maximum warm-up windows per contender; empty for the scenario's default
 * @param perSecond rate of open-loop loads; empty for the scenario's default
 * @param nodeJvm extra JVM flags for the node
 * @param dsBulk the jar of DataStax Bulk Loader
 * @param save the directory for the reports
 * @param overrides the options, as typed, that change what is measured
 */
record BenchOptions(
    OptionalInt messages,
    OptionalInt rounds,
    OptionalInt warmUp,
    int concurrency,
    OptionalDouble perSecond,
    long operations,
    List<String> drills,
    List<String> cases,
    List<String> nodeJvm,
    Optional<Path> dsBulk,
    Optional<Path> save,
    List<String> overrides) {

  BenchOptions {
    drills = List.copyOf(drills);
    cases = List.copyOf(cases);
    nodeJvm = List.copyOf(nodeJvm);
    overrides = List.copyOf(overrides);
  }

  /** Applies the options to a scenario's own plan. A plan without a warm-up gets none. */
  RoundPlan plan(RoundPlan defaults) {
    int windows = defaults.warmUp() == 0 ? 0 : warmUp.orElse(defaults.warmUp());
    return new RoundPlan(rounds.orElse(defaults.rounds()), defaults.window(), windows);
  }
}
