package dev.weir.chaos.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.messages.WeirException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

class BenchReportTest {

  private static final RunOrigin ORIGIN =
      new RunOrigin("abc1234", Instant.EPOCH, "2 CPUs", List.of("--rounds=5"));

  /** Five rounds, of which three lie midway. */
  private static BenchReport report(String scenario, double low, double high) {
    double middle = (low + high) / 2;
    List<Double> rounds = List.of(low, middle, middle, middle, high);
    return new BenchReport(
        scenario,
        List.of(new MeasuredRatio("P1", "reads/s", rounds, Threshold.atLeast(20))),
        List.of(
            new ResultTable("sides", List.of("side", "per_second"), List.of(List.of("weir", 1.5)))),
        List.of("noisy"));
  }

  private static String json(BenchReport report) {
    return JsonMapper.builder().build().writeValueAsString(report.json(ORIGIN));
  }

  @Test
  void json_hasRatiosByIdAndFigures() {
    assertThat(json(report("storm", 21, 23)))
        .isEqualTo(
            """
            {"scenario":"storm","run":{"commit":"abc1234","time":"1970-01-01T00:00:00Z",\
            "machine":"2 CPUs","options":["--rounds=5"]},\
            "ratios":{"P1":{"median":22.0,"min":21.0,"max":23.0,"target":"≥ 20","met":true,\
            "meaning":"reads/s","rounds":5,"low":21.0,"high":23.0,\
            "verdict":"met"}},"withheld":[],\
            "sides":[{"side":"weir","per_second":1.5}],"warnings":["noisy"]}\
            """);
  }

  @Test
  void undecidedRatio_isNotMet_andItsMedianGivesTheStatus() {
    assertThat(json(report("storm", 19, 23))).contains("\"met\":false", "\"undecided\"");
    assertThat(report("storm", 19, 23).exitStatus()).isZero();
    assertThat(report("storm", 17, 21).exitStatus()).isOne();
  }

  @Test
  void comparison_readsAnOlderReport_andAppliesItsTarget(@TempDir Path folder) throws IOException {
    Path older =
        write(
            folder,
            "older",
            """
            {"scenario":"storm","ratios":{"P1":{"median":12.0,"min":11.0,"max":13.0,
            "target":"≥ 10","met":true}},"sides":[],"warnings":[]}
            """);
    report("storm", 14, 16).save(folder, ORIGIN);
    assertThat(RunComparison.of(older, folder.resolve("storm.json")).changes())
        .containsExactly(new RunComparison.Change("P1", 12, 15, true, true, true));
  }

  @Test
  void target_isWrittenPlainly() {
    assertThat(Threshold.atMost(0.005)).hasToString("≤ 0.005");
    assertThat(Threshold.atMost(1.25)).hasToString("≤ 1.25");
  }

  @Test
  void figures_haveAValueForEachColumn() {
    assertThatThrownBy(() -> new ResultTable("sides", List.of("a", "b"), List.of(List.of(1))))
        .hasMessageContaining("sides");
  }

  @Test
  void comparison_tellsNoiseFromChange(@TempDir Path folder) throws IOException {
    Path before = write(folder, "a", json(report("storm", 20, 30)));
    RunComparison within =
        RunComparison.of(before, write(folder, "b", json(report("storm", 29, 40))));
    RunComparison beyond =
        RunComparison.of(before, write(folder, "c", json(report("storm", 10, 19))));
    assertThat(within.changes())
        .containsExactly(new RunComparison.Change("P1", 25, 34.5, false, true, true));
    assertThat(beyond.changes())
        .containsExactly(new RunComparison.Change("P1", 25, 14.5, true, true, false));
    assertThat(beyond.changes().getFirst().times()).isEqualTo(0.58);
    assertThat(beyond.changes().getFirst().isLost()).isTrue();
  }

  @Test
  void comparison_ofSingleRounds_knowsNoNoise(@TempDir Path folder) throws IOException {
    Path before = write(folder, "a", json(report("storm", 20, 20)));
    Path after = write(folder, "b", json(report("storm", 21, 21)));
    assertThat(RunComparison.of(before, after).changes())
        .containsExactly(new RunComparison.Change("P1", 20, 21, false, true, true));
  }

  @Test
  void comparison_refusesWhatCannotBeCompared(@TempDir Path folder) throws IOException {
    Path storm = write(folder, "a", json(report("storm", 20, 30)));
    Path cold = write(folder, "b", json(report("cold", 20, 30)));
    Path noise = write(folder, "c", "[1, 2");
    assertThatThrownBy(() -> RunComparison.of(storm, cold))
        .isInstanceOf(WeirException.class)
        .hasMessageContaining("scenario storm")
        .hasMessageContaining("cold");
    assertThatThrownBy(() -> RunComparison.of(storm, noise)).isInstanceOf(WeirException.class);
    assertThatThrownBy(() -> RunComparison.of(storm, folder.resolve("none")))
        .isInstanceOf(WeirException.class)
        .hasMessageContaining("none");
  }

  private static Path write(Path folder, String name, String text) throws IOException {
    return Files.writeString(folder.resolve(name), text);
  }
}
