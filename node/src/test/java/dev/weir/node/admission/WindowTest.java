package dev.weir.node.admission;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Exact sequences of answers. {@link HotPartitionTest} has whole loads. */
class WindowTest {

  private Window window = new CrowdLimit.Limiting(0).window();

  /** A crowd's last read has the database to itself, and so is quick. */
  @Test
  void stall_takesTwiceTheUsualLatency_evenAfterAQuickAnswer() {
    answer(4, 0, 600);
    answer(600, 750);

    window.resume(nanos(5_000));

    assertThat(window.growIfStalled(nanos(6_100))).isFalse();
    assertThat(window.growIfStalled(nanos(6_300))).isTrue();
  }

  @Test
  void lateAnswers_delayAStall_onlyUntilAQuickAnswer() {
    answer(4, 0, 5_000);
    assertThat(window.growIfStalled(nanos(5_600))).isFalse();

    answer(5_600, 5_700);

    assertThat(window.growIfStalled(nanos(6_300))).isTrue();
  }

  @ParameterizedTest
  @CsvSource({"5, 16", "4, 5"})
  void returningCrowd_thatIsSomewhatQuicker_growsFastOnlyAfterManyAnswers(int answers, int size) {
    answer(4, 30, 120);
    window.resume(nanos(5_000));

    answer(answers - 1, 5_000, 5_055);
    answer(5_055, 5_110);

    assertThat(window.size()).isEqualTo(size);
  }

  /** A larger window would keep a best latency that most answers miss, and never grow far. */
  @Test
  void smallestWindow_stays_untilItsBestLatencyHasCaughtUp() {
    answer(32, 0, 16);
    window.resume(nanos(5_000));

    answer(16, 5_000, 5_030);
    answer(16, 5_000, 5_040);
    assertThat(window.size()).isEqualTo(4);

    answer(32, 5_040, 5_080);
    assertThat(window.size()).isEqualTo(5);
  }

  /** The latency was 100 ms at twice the size. */
  @ParameterizedTest
  @CsvSource({"50, 50, 8", "50, 80, 8", "80, 80, 64"})
  void newWindow_halves_unlessItIsClearlyNoQuicker(long quickMillis, long slowMillis, int size) {
    window = Window.ofCrowds(16, nanos(100), 0);

    answer(8, 200 - quickMillis, 200);
    answer(8, 200 - slowMillis, 200);

    assertThat(window.size()).isEqualTo(size);
  }

  @Test
  void returningCrowd_isNotComparedWithAnOldTest() {
    window = Window.ofCrowds(16, nanos(100), 0);
    window.resume(nanos(5_000));

    answer(4, 5_000, 5_200);

    assertThat(window.size()).isEqualTo(5);
  }

  @Test
  void roundBehindStalledRequests_refutesNoTest() {
    window = Window.ofCrowds(16, nanos(100), 0);
    assertThat(window.growIfStalled(nanos(600))).isTrue();

    answer(17, 600, 900);

    assertThat(window.size()).isEqualTo(8);
  }

  private void answer(int count, long sentMillis, long endMillis) {
    for (int i = 0; i < count; i++) {
      answer(sentMillis, endMillis);
    }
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
