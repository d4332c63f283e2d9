package dev.weir.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.bench.ReadBurstTrial.Bursts;
import dev.weir.chaos.checker.Verdict.ReadCoverage;
import dev.weir.messages.ErrorCode;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** The pass criteria of the flights benchmark. */
class FlightsBarsTest {

  private static final ReadCoverage ENOUGH = new ReadCoverage(700, 700, 10, 10, 10, 0, 0);

  @Test
  void burst_mustBeFullyAnswered_withFewQueries() {
    assertThat(burst(10, Map.of(), 3).isMet()).isTrue();
    assertThat(burst(10, Map.of(), 4).isMet()).isFalse();
    assertThat(burst(9, Map.of(), 3).isMet()).isFalse();
    assertThat(burst(10, Map.of(ErrorCode.OVERLOADED, 1), 3).isMet()).isFalse();
  }

  @Test
  void storm_mayDoubleTheBaseline() {
    assertThat(storm(10, 30, 20, 0.001).isMet()).isTrue();
    assertThat(storm(10, 31, 20, 0).isMet()).isFalse();
    assertThat(storm(10, 10, 10, 0.002).isMet()).isFalse();
  }

  @Test
  void storm_isJudgedByItsMedianTry_andItsWorstErrors() {
    var calm = storm(10, 10, 10, 0);
    var slow = storm(10, 30, 10, 0);
    var failing = storm(10, 50, 10, 0.01);
    assertThat(HotChannelIsolationTrial.Result.of(List.of(slow, calm, slow)).isMet()).isFalse();
    assertThat(HotChannelIsolationTrial.Result.of(List.of(calm, slow, calm)).isMet()).isTrue();
    assertThat(HotChannelIsolationTrial.Result.of(List.of(calm, calm, failing)).isMet()).isFalse();
  }

  @Test
  void sessions_mustBeChecked_withoutViolations() {
    assertThat(sessions(0, 0, ENOUGH).isMet()).isTrue();
    assertThat(sessions(1, 0, ENOUGH).isMet()).isFalse();
    assertThat(sessions(0, 2, ENOUGH).isMet()).isFalse();
    assertThat(sessions(0, 0, new ReadCoverage(700, 700, 0, 10, 10, 0, 0)).isMet()).isFalse();
    assertThat(sessions(0, 0, new ReadCoverage(700, 700, 10, 0, 10, 0, 0)).isMet()).isFalse();
    assertThat(sessions(0, 0, new ReadCoverage(700, 700, 10, 10, 0, 0, 0)).isMet()).isFalse();
  }

  private static Bursts burst(long cameIn, Map<ErrorCode, Integer> failed, long queries) {
    return new Bursts(List.of(new ReadBurst.Cost("some", 10, cameIn, failed, queries, 0)), 3);
  }

  private static HotChannelIsolationTrial.Result storm(
      double before, double during, double after, double errors) {
    return new HotChannelIsolationTrial.Result(before, during, after, errors, 1, 1);
  }

  private static SessionGuaranteesTrial.Result sessions(
      long violated, long failed, ReadCoverage seen) {
    return new SessionGuaranteesTrial.Result(1_000, 1, failed, violated, seen, Map.of());
  }
}
