package dev.weir.chaos.runs;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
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

  @TempDir private static Path directory;
  private static Testbed testbed;

  @BeforeAll
  static void start() {
    testbed = Testbed.start(Optional.empty(), directory, RECORDS, System::nanoTime, step -> {});
  }

  @AfterAll
  static void stop() {
    testbed.close();
  }

  static List<Schedule> schedules() {
    return Schedules.named(System.getProperty("weir.chaos", Schedules.SELECTION));
  }

  /** An invalid run is repeated once. A violation is never retried. */
  @ParameterizedTest(name = "{0}")
  @MethodSource("schedules")
  void everyPromiseIsKept(Schedule schedule) throws InterruptedException {
    Finding finding = run(schedule);
    if (finding.verdict() == Finding.Verdict.INVALID) {
      finding = run(schedule);
    }
    assertThat(finding.verdict()).as(finding.told()).isEqualTo(Finding.Verdict.PASSED);
  }

  private static Finding run(Schedule schedule) throws InterruptedException {
    Finding finding = testbed.run(schedule);
    System.out.println(finding.told());
    return finding;
  }
}
