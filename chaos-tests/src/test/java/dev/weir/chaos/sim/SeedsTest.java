package dev.weir.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.fault.Fault;
import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Runs {@linkplain FreshSeeds fresh seeds}, some of them twice to check determinism. {@code
 * -Dweir.sim.seed=S} sets the first seed.
 */
class SeedsTest {

  /** Each build runs the first few; the long trials run the others. */
  private static final int SEEDS = 200;

  private static final int FIRST = 8;
  private static final int TWICE = 2;
  private static final Duration LENGTH = Duration.ofMinutes(5);

  @Test
  void firstSeeds_pass_andAreDeterministic() {
    long first = FreshSeeds.first();
    assertSound(scope(first, TWICE, true), scope(first + TWICE, FIRST - TWICE, false));
  }

  @Test
  @Tag("long")
  void furtherSeeds_breakNothing() {
    assertSound(scope(FreshSeeds.first() + FIRST, SEEDS - FIRST, false));
  }

  private static void assertSound(SeedSweep.Scope... scopes) {
    int seeds = Stream.of(scopes).mapToInt(SeedSweep.Scope::seeds).sum();
    long first = scopes[0].first();
    System.out.printf(
        "simulating %d seeds from %d on: -Dweir.sim.seed=%d%n", seeds, first, FreshSeeds.first());
    SweepReport report = new SweepReport();
    long began = System.nanoTime();
    Duration used = processorTime();
    for (SeedSweep.Scope scope : scopes) {
      new SeedSweep(Simulation::run, Runtime.getRuntime().availableProcessors(), report::add)
          .run(scope, UnaryOperator.identity());
    }
    SweepReport.TimeSpent spent =
        new SweepReport.TimeSpent(System.nanoTime() - began, processorTime().minus(used).toNanos());
    report.lines(scope(first, seeds, false), spent).forEach(System.out::println);
    assertThat(description(report)).isEmpty();
    assertThat(report.isGood()).isTrue();
    assertThat(report.seeds()).isEqualTo(seeds);
  }

  private static SeedSweep.Scope scope(long first, int seeds, boolean twice) {
    return new SeedSweep.Scope(first, seeds, LENGTH, Fault.simulated(), twice);
  }

  private static Duration processorTime() {
    return ProcessHandle.current().info().totalCpuDuration().orElse(Duration.ZERO);
  }

  private static String description(SweepReport report) {
    ReplayCommand replay = ReplayCommand.whole(LENGTH, Fault.simulated());
    return report.failures().stream()
        .map(run ->
            "%s%n%s".formatted(replay.of(run.seed()), run.breaches().getFirst().description()))
        .collect(Collectors.joining("\n"));
  }
}
