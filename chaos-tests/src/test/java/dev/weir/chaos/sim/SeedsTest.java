package dev.weir.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.fault.Fault;
import dev.weir.node.TestSeeds;
import java.time.Duration;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Runs consecutive seeds from the one that {@link TestSeeds} chooses. */
class SeedsTest {

  private static final int FIXED = 8;
  private static final int FRESH = 192;
  private static final int TWICE = 2;
  private static final Duration LENGTH = Duration.ofMinutes(5);

  @Test
  void fixedSeeds_pass_andAreDeterministic(TestInfo test) {
    long first = TestSeeds.of(test);
    assertSound(scope(first, TWICE, true), scope(first + TWICE, FIXED - TWICE, false));
  }

  @Test
  @Tag("long")
  void freshSeeds_breakNothing(TestInfo test) {
    assertSound(scope(TestSeeds.of(test), FRESH, false));
  }

  private static void assertSound(SeedSweep.Scope... scopes) {
    int seeds = Stream.of(scopes).mapToInt(SeedSweep.Scope::seeds).sum();
    long first = scopes[0].first();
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
