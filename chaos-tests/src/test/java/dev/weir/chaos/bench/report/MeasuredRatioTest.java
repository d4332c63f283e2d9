package dev.weir.chaos.bench.report;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import org.junit.jupiter.api.Test;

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
  void target_isMetByTheMedian() {
    assertThat(ratio(Threshold.atLeast(0.8), 0.1, 0.8, 9.0).isMet()).isTrue();
    assertThat(ratio(Threshold.atLeast(0.8), 0.1, 0.79, 9.0).isMet()).isFalse();
    assertThat(ratio(Threshold.atMost(1.3), 0.1, 1.3, 9.0).isMet()).isTrue();
    assertThat(ratio(Threshold.atMost(1.3), 0.1, 1.31, 9.0).isMet()).isFalse();
  }

  @Test
  void target_isNotMetByNaN() {
    assertThat(ratio(Threshold.atLeast(0), 0.0 / 0).isMet()).isFalse();
    assertThat(ratio(Threshold.atMost(1), 0.0 / 0).isMet()).isFalse();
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
