package dev.weir.topology;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class GradualReturnTest {

  private static final long SECOND = 1_000_000_000L;

  private final GradualReturn gradualReturn = new GradualReturn(Duration.ofSeconds(2));

  @Test
  void traffic_returnsInOneSecondSteps() {
    gradualReturn.recordOutage(0);
    assertThat(gradualReturn.mayReturn(2 * SECOND - 1)).isFalse();
    assertThat(gradualReturn.mayReturn(2 * SECOND)).isTrue();
    gradualReturn.begin(5 * SECOND);
    assertThat(gradualReturn.share(5 * SECOND)).isEqualTo(25);
    assertThat(gradualReturn.share(6 * SECOND - 1)).isEqualTo(25);
    assertThat(gradualReturn.share(6 * SECOND)).isEqualTo(50);
    assertThat(gradualReturn.share(7 * SECOND)).isEqualTo(100);
    assertThat(gradualReturn.share(7_000 * SECOND)).isEqualTo(100);
  }

  @Test
  void relapses_doubleTheHoldDown_upToThirtySeconds() {
    long now = 0;
    gradualReturn.recordOutage(now);
    for (int seconds : new int[] {4, 8, 16, 30, 30}) {
      now += 40 * SECOND;
      gradualReturn.begin(now);
      now += SECOND;
      gradualReturn.recordOutage(now);
      assertThat(gradualReturn.holdDown()).isEqualTo(Duration.ofSeconds(seconds));
    }
  }

  @Test
  void aHealthyMinute_resetsTheHoldDown() {
    gradualReturn.recordOutage(0);
    gradualReturn.begin(3 * SECOND);
    gradualReturn.recordOutage(4 * SECOND);
    assertThat(gradualReturn.holdDown()).isEqualTo(Duration.ofSeconds(4));
    gradualReturn.begin(10 * SECOND);
    gradualReturn.recordOutage(72 * SECOND);
    assertThat(gradualReturn.holdDown()).isEqualTo(Duration.ofSeconds(2));
  }

  @Test
  void firstTime_isNoRelapse_whateverTheClockSays() {
    gradualReturn.recordOutage(-5 * SECOND);
    assertThat(gradualReturn.holdDown()).isEqualTo(Duration.ofSeconds(2));
  }
}
