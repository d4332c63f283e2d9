package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Correction of the local clock from the nodes' clocks. */
class CorrectedWallClockTest {

  private static final long START_MILLIS = 1_700_000_000_000L;

  private long passedMillis;
  private long aheadMillis;
  private final CorrectedWallClock wall =
      new CorrectedWallClock(
          () -> Instant.ofEpochMilli(START_MILLIS + passedMillis + aheadMillis),
          () -> passedMillis * 1_000_000);

  /** Receives a response with this network delay. */
  private void hear(long delayMillis) {
    wall.update((START_MILLIS + passedMillis - delayMillis) * 1_000);
  }

  /** How far the corrected clock is ahead of the nodes. */
  private long ahead() {
    assertThat(wall.instant().toEpochMilli()).isEqualTo(wall.millis());
    return wall.millis() - START_MILLIS - passedMillis;
  }

  @Test
  void clockThatIsAhead_isHeldBack_fromTheFirstAnswerOn() {
    aheadMillis = 59_000;
    assertThat(ahead()).isEqualTo(59_000);
    hear(3);
    assertThat(ahead()).isEqualTo(497);
    passedMillis += 10_000_000;
    hear(3);
    assertThat(ahead()).isEqualTo(497);
  }

  @Test
  void clockThatIsRight_isLeftAlone_howeverLateSomeAnswersAre() {
    hear(20);
    for (int i = 0; i < 1_000; i++) {
      passedMillis += 997;
      hear(i % 10 == 0 ? 20 : 9_000);
      assertThat(ahead()).isZero();
    }
  }

  /** A node whose clock is hours behind must not backdate messages. */
  @Test
  void clockThatNodesWouldRefuse_isLeftAlone() {
    aheadMillis = 3_600_000;
    hear(0);
    assertThat(ahead()).isEqualTo(3_600_000);
  }

  @Test
  void clockThatIsBehind_isNotCorrectedHere() {
    aheadMillis = -30_000;
    hear(0);
    assertThat(ahead()).isEqualTo(-30_000);
  }

  @Test
  void clockThatIsSet_isMeasuredAgain() {
    hear(0);
    passedMillis += 1_000;
    aheadMillis = 30_000;
    hear(0);
    assertThat(ahead()).isEqualTo(500);
    passedMillis += 1_000;
    aheadMillis = 0;
    hear(0);
    assertThat(ahead()).isZero();
  }
}
