package dev.weir.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.demo.DemoProcess;
import dev.weir.chaos.drill.report.DrillOutcome;
import dev.weir.chaos.drill.report.DrillReport;
import dev.weir.chaos.drill.report.ObjectiveResult;
import dev.weir.chaos.drill.report.ReportFiles;
import dev.weir.chaos.mutation.MutantLoader;
import dev.weir.chaos.sim.zoo.BugZoo;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Each planted bug makes a drill miss an objective that correct nodes meet. */
@Tag("long")
@Tag("chaos")
@Tag("longest")
class PlantedBugsDrillIT {

  private static final int BASE_PORT = 27_600 + (int) (ProcessHandle.current().pid() % 1_500);
  private static final Duration LIMIT = Duration.ofMinutes(3);
  private static final String STALE = "stale answers that do not say so";

  @TempDir private Path directory;

  /**
   * A bug and the drill that reveals it.
   *
   * @param set overrides for the drill file
   * @param bar the objective that is missed
   */
  record Case(String bug, String drill, Map<String, String> set, String bar) {}

  static List<Case> cases() {
    return List.of(
        new Case(
            "fence-off",
            "gray-database",
            // With more sessions, a slow machine misses the rate of a healthy window.
            Map.of("load.channels", "1", "load.think", "20ms", "load.sessions", "16"),
            STALE),
        new Case("breaker-never-opens", "database-loss", Map.of(), "a breaker opened"),
        new Case("budget-ignored", "flaky-database", Map.of(), "requests sent again or beside"));
  }

  @ParameterizedTest
  @MethodSource("cases")
  void buggyNodes_failTheDrill(Case planted) throws Exception {
    Path classes = directory.resolve("classes");
    new MutantLoader(getClass().getClassLoader(), BugZoo.named(planted.bug()).mutations())
        .writeTo(classes);

    try (DemoProcess demo = demo("--instead", classes.toString());
        var _ = demo.await(data(), System::nanoTime)) {
      DrillReport told = run(planted);

      assertThat(told.outcome()).as(DrillProcess.said(directory)).isEqualTo(DrillOutcome.DEVIATED);
      assertThat(missed(told))
          .as(DrillProcess.said(directory))
          .contains(planted.bar())
          .doesNotContainAnyElementsOf(barsOfOthers(planted));
    }
  }

  @Test
  void correctNodes_passTheDrill() throws Exception {
    try (DemoProcess demo = demo();
        var _ = demo.await(data(), System::nanoTime)) {
      for (Case planted : cases()) {
        DrillReport told = run(planted);

        assertThat(told.bars()).as(DrillProcess.said(directory)).isNotEmpty();
        assertThat(missed(told)).as(DrillProcess.said(directory)).doesNotContain(planted.bar());
      }
    }
  }

  /** Returns the objectives that only the other bugs should miss. */
  private static List<String> barsOfOthers(Case planted) {
    return cases().stream().filter(each -> !each.equals(planted)).map(Case::bar).toList();
  }

  private static List<String> missed(DrillReport report) {
    // A slow machine finds no healthy window. The drill then judges only the answers so far.
    if (report.bars().isEmpty() && report.data().stale() > 0) {
      return List.of(STALE);
    }
    return report.bars().stream()
        .filter(objective -> !objective.met())
        .map(ObjectiveResult::what)
        .toList();
  }

  private Path data() {
    return directory.resolve("demo");
  }

  private DemoProcess demo(String... more) {
    List<String> options =
        new ArrayList<>(
            List.of(
                "--proxied",
                "--base-port",
                "" + BASE_PORT,
                "--network",
                "127.7." + BASE_PORT % 250));
    options.addAll(List.of(more));
    return DemoProcess.start(options, data(), step -> {});
  }

  private DrillReport run(Case planted) throws Exception {
    Path report = directory.resolve("report");
    Map<String, String> set = new LinkedHashMap<>(planted.set());
    set.put("stop.error-rate", "100");
    set.put("stop.survivor-error-rate", "100");
    Process process =
        DrillProcess.start(directory, data(), planted.drill(), set, "--report", report.toString());
    assertThat(process.waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
    return ReportFiles.read(report);
  }
}
