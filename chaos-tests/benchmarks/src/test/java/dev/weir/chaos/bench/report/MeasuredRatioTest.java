package dev.weir.chaos.bench.report;

import static dev.weir.chaos.bench.report.MeasuredRatio.Verdict.MET;
import static dev.weir.chaos.bench.report.MeasuredRatio.Verdict.MISSED;
import static dev.weir.chaos.bench.report.MeasuredRatio.Verdict.UNDECIDED;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.chaos.load.LatencyHistogram;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MeasuredRatioTest {

  private static MeasuredRatio ratio(Threshold target, Double... rounds) {
    return new MeasuredRatio("P0", "this ÷ that", List.of(rounds), target);
  }

  @Test
  void median_isInTheMiddle() {
    assertThat(ratio(Threshold.atLeast(2), 3.0, 1.0, 2.0).median()).isEqualTo(2);
    assertThat(ratio(Threshold.atLeast(2), 4.0, 1.0, 2.0, 3.0).median()).isEqualTo(2.5);
  }

  @Test
  void verdict_needsTheWholeIntervalOnOneSide() {
    Double[] rounds = {0.8, 0.9, 1.0, 1.1, 1.3};
    assertThat(ratio(Threshold.atLeast(0.8), rounds).verdict()).isEqualTo(MET);
    assertThat(ratio(Threshold.atLeast(0.81), rounds).verdict()).isEqualTo(UNDECIDED);
    assertThat(ratio(Threshold.atLeast(1.3), rounds).verdict()).isEqualTo(UNDECIDED);
    assertThat(ratio(Threshold.atLeast(1.31), rounds).verdict()).isEqualTo(MISSED);
    assertThat(ratio(Threshold.atMost(1.3), rounds).verdict()).isEqualTo(MET);
    assertThat(ratio(Threshold.atMost(1.29), rounds).verdict()).isEqualTo(UNDECIDED);
    assertThat(ratio(Threshold.atMost(0.79), rounds).verdict()).isEqualTo(MISSED);
  }

  @Test
  void fourRounds_decideNothing_butACountDoes() {
    assertThat(ratio(Threshold.atLeast(1), 9.0, 9.0, 9.0, 9.0).verdict()).isEqualTo(UNDECIDED);
    assertThat(MeasuredRatio.single("lost", "", 0, 0).verdict()).isEqualTo(MET);
    assertThat(MeasuredRatio.single("lost", "", 1, 0).verdict()).isEqualTo(MISSED);
  }

  /** The ranks follow from the binomial distribution: at most 5 % lie beyond each. */
  @ParameterizedTest
  @CsvSource({"5, 1", "7, 1", "8, 2", "10, 2", "11, 3", "14, 4", "20, 6", "30, 11", "2000, 963"})
  void medianInterval_hasTheSignTestsRanks(int rounds, int rank) {
    List<Double> values = IntStream.rangeClosed(1, rounds).mapToObj(i -> (double) i).toList();
    assertThat(Interval.ofMedian(values.reversed()))
        .contains(new Interval(rank, rounds + 1 - rank));
  }

  @Test
  void target_isNotMetByNaN() {
    assertThat(ratio(Threshold.atLeast(0), 0.0 / 0).isOnTarget()).isFalse();
    assertThat(MeasuredRatio.single("P0", "", 0.0 / 0, 1).verdict()).isEqualTo(MISSED);
  }

  @Test
  void oneSlowRound_setsNoFigure_butShowsInTheInterval() {
    List<LatencyHistogram> steady = Collections.nCopies(5, round(0));
    List<LatencyHistogram> stalled = List.of(round(0), round(0), round(10), round(0), round(0));
    MeasuredRatio ratio =
        MeasuredRatio.ofPercentile("P0", "", stalled, steady, 99, Threshold.atMost(1.15));
    assertThat(ratio.median()).isEqualTo(1);
    assertThat(MeasuredRatio.medianMillis(stalled, 99)).isEqualTo(1);
    assertThat(ratio.interval()).contains(new Interval(1, 2));
    assertThat(ratio.verdict()).isEqualTo(UNDECIDED);
  }

  @Test
  void percentile_thatIsSlowInEveryRound_isMissed() {
    List<LatencyHistogram> steady = Collections.nCopies(5, round(0));
    List<LatencyHistogram> slow = Collections.nCopies(5, round(2));
    assertThat(MeasuredRatio.ofPercentile("P0", "", slow, steady, 99, Threshold.atMost(1.15)))
        .extracting(MeasuredRatio::verdict)
        .isEqualTo(MISSED);
  }

  /** Of 100 requests, the slow ones take 2 ms and the others 1 ms. */
  private static LatencyHistogram round(int slow) {
    LatencyHistogram.Recorder recorder = new LatencyHistogram.Recorder();
    IntStream.range(0, 100).forEach(i -> recorder.record(i < slow ? 2_000_000 : 1_000_000));
    return recorder.histogram();
  }

  @Test
  void rounds_areDividedOneByOne() {
    MeasuredRatio ratio =
        MeasuredRatio.of("P0", "", List.of(10.0, 30.0), List.of(5.0, 3.0), Threshold.atLeast(1));
    assertThat(ratio.perRound()).containsExactly(2.0, 10.0);
  }

  @Test
  void rounds_withoutTheOtherSide_areNoRatio() {
    assertThatThrownBy(
            () -> MeasuredRatio.of("P0", "", List.of(1.0, 2.0), List.of(1.0), Threshold.atLeast(1)))
        .hasMessageContaining("2 rounds against 1");
    assertThatThrownBy(() -> ratio(Threshold.atLeast(1))).hasMessageContaining("no round");
  }
}
