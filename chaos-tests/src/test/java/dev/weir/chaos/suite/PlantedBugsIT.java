package dev.weir.chaos.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.checker.evidence.InvariantBreach;
import dev.weir.chaos.mutation.MutantLoader;
import dev.weir.chaos.sim.zoo.BugZoo;
import dev.weir.chaos.sim.zoo.PlantedBug;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that chaos runs detect bugs planted in the nodes. */
@Tag("long")
@Tag("chaos")
@Tag("longest")
class PlantedBugsIT {

  /** A missing fence shows only if a write overtakes a read, which not every run brings about. */
  private static final int MAX_FENCE_RUNS = 6;

  /** Each schedule passes without the planted bug. */
  @ParameterizedTest
  @CsvSource({
    "fence-off, F21:0",
    "breaker-never-opens, F23:0",
    "budget-ignored, F22+F28:0",
    "never-shares, F27:0",
  })
  void buggyNodes_areDetected(String name, String schedule, @TempDir Path directory)
      throws Exception {
    PlantedBug bug = BugZoo.named(name);
    Path classes = directory.resolve("classes");
    new MutantLoader(PlantedBugsIT.class.getClassLoader(), bug.mutations()).writeTo(classes);
    try (Testbed testbed =
        Testbed.start(
            Optional.of(classes),
            directory.resolve("cluster"),
            ChaosIT.RECORDS.resolve(name),
            System::nanoTime,
            step -> {})) {
      ChaosRunResult result;
      int runs = 0;
      do {
        result = testbed.run(FaultSchedules.named(schedule).getFirst());
        System.out.println(result.describe());
      } while (result.breaches().isEmpty() && name.equals("fence-off") && ++runs < MAX_FENCE_RUNS);

      List<String> broken = result.breaches().stream().map(InvariantBreach::invariant).toList();
      assertThat(result.verdict()).isEqualTo(ChaosRunResult.Verdict.VIOLATED);
      assertThat(broken).containsAnyElementsOf(bug.expected());
    }
  }
}
