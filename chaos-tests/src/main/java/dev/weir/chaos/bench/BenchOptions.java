package dev.weir.chaos.bench;

import java.util.List;
import java.util.OptionalDouble;
import java.util.OptionalInt;

/**
 * The options of {@code weir bench run}. Each scenario uses those that apply to it.
 *
 * @param rounds rounds per contender; empty for the scenario's default
 * @param perSecond rate of open-loop loads; empty for the scenario's default
 * @param nodeJvm extra JVM flags for the node
 */
record BenchOptions(
    int messages,
    OptionalInt rounds,
    int concurrency,
    OptionalDouble perSecond,
    long operations,
    List<String> drills,
    List<String> nodeJvm) {

  BenchOptions {
    drills = List.copyOf(drills);
    nodeJvm = List.copyOf(nodeJvm);
  }
}
