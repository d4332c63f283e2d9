package dev.weir.node.admission;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Exact sequences of answers. {@link HotPartitionTest} has whole loads. */
class WindowTest {

  private final Window window = Window.ofCrowds(CrowdLimit.MIN_PERMITS, 0);

  /** A crowd's last read has the database to itself, and so is quick. */
  @Test
  void stall_takesTwiceTheUsualLatency_evenAfterAQuickAnswer() {
    for (int i = 0; i < CrowdLimit.MIN_PERMITS; i++) {
      answer(0, 600);
    }
    answer(600, 750);

    window.resume(nanos(5_000));

    assertThat(window.growIfStalled(nanos(6_100))).isFalse();
    assertThat(window.growIfStalled(nanos(6_300))).isTrue();
  }

  @Test
  void lateAnswers_delayAStall_onlyUntilAQuickAnswer() {
    for (int i = 0; i < CrowdLimit.MIN_PERMITS; i++) {
      answer(0, 5_000);
    }
    assertThat(window.growIfStalled(nanos(5_600))).isFalse();

    answer(5_600, 5_700);

    assertThat(window.growIfStalled(nanos(6_300))).isTrue();
  }

  private void answer(long sentMillis, long endMillis) {
    window.onAnswer(
        new Sample(
            nanos(sentMillis), nanos(endMillis), nanos(1), nanos(2_000), window.size(), false),
        Sample.JITTER_NANOS);
  }

  private static long nanos(long millis) {
    return MILLISECONDS.toNanos(millis);
  }
}
