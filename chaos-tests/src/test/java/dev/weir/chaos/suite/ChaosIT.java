package dev.weir.chaos.suite;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Checks all invariants against real processes under faults. Runs all schedules, or those selected
 * by {@code -Dweir.chaos=F1,F21}.
 */
@Tag("long")
@Tag("chaos")
class ChaosIT {

  static final Path RECORDS =
      Path.of(System.getProperty("weir.home")).resolve("chaos-tests/target/chaos");

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private static Path directory;

  private static Testbed testbed;

  @BeforeAll
  static void start() throws InterruptedException {
    testbed = Testbed.start(Optional.empty(), directory, RECORDS, System::nanoTime, step -> {});
    testbed.warmUp();
  }

  @AfterAll
  static void stop() {
    testbed.close();
  }

  static List<FaultSchedule> schedules() {
    return FaultSchedules.named(System.getProperty("weir.chaos", FaultSchedules.SELECTION));
  }

  /** An invalid run is repeated once. A violation is never retried. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("schedules")
  void everyPromiseIsKept(FaultSchedule schedule) throws InterruptedException {
    ChaosRunResult result = run(schedule);
    if (result.verdict() == ChaosRunResult.Verdict.INVALID) {
      result = run(schedule);
    }
    assertThat(result.verdict()).as(result.describe()).isEqualTo(ChaosRunResult.Verdict.PASSED);
  }

  private static ChaosRunResult run(FaultSchedule schedule) throws InterruptedException {
    ChaosRunResult result = testbed.run(schedule);
    System.out.println(result.describe());
    return result;
  }
}
