package dev.weir.node.copy.rows;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.copy.rows.Pacer.Work;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class PacerTest {
  private long now;
  private final List<Duration> pauses = new ArrayList<>();
  private final Pacer pacer =
      new Pacer(new CopyClock(InstantSource.fixed(Instant.EPOCH), () -> now, pauses::add));

  @Test
  void steadyAnswers_causeNoRest() {
    answers(Work.SOURCE_READ, 100, 50);
    answers(Work.TARGET_WRITE, 100, 2);
    answers(Work.TARGET_WRITE, 100, 3);

    pacer.rest(1_000_000);

    assertThat(pauses).isEmpty();
  }

  @Test
  void smallRequests_areNotMeasuredAgainstLargeOnes() {
    for (int i = 0; i < 100; i++) {
      pacer.onAnswer(Work.TARGET_WRITE, 2_000_000, 30_000);
      pacer.onAnswer(Work.TARGET_WRITE, 1_000_000, 100);
    }

    assertThat(pacer.restPerWork()).isZero();
  }

  @Test
  void slowerAnswers_causeRest_untilTheyRecover() {
    answers(Work.TARGET_WRITE, 100, 2);
    answers(Work.TARGET_WRITE, 100, 8);
    pacer.rest(Duration.ofMillis(100).toNanos());
    assertThat(pauses.getFirst()).isBetween(Duration.ofMillis(90), Duration.ofMillis(100));

    answers(Work.TARGET_WRITE, 100, 2);
    assertThat(pacer.restPerWork()).isZero();
  }

  @Test
  void failure_setsTheSlowestPace_whichStillAdvances() {
    answers(Work.TARGET_WRITE, 100, 2);
    pacer.onFailure(Work.TARGET_WRITE);

    pacer.rest(Duration.ofMillis(100).toNanos());
    pacer.rest(Duration.ofHours(1).toNanos());

    assertThat(pauses).extracting(Duration::toMillis).containsExactly(400L, 2_000L);
  }

  @Test
  void workThatHasEnded_stopsCounting() {
    answers(Work.TARGET_WRITE, 100, 2);
    answers(Work.TARGET_WRITE, 100, 20);
    pacer.onFailure(Work.TARGET_WRITE);

    answers(Work.SOURCE_READ, 300, 50);

    assertThat(pacer.restPerWork()).isZero();
  }

  @Test
  void lastingDelay_isOnlyPartlyForgotten() {
    answers(Work.SOURCE_READ, 100, 10);

    answers(Work.SOURCE_READ, 36_000, 100);

    assertThat(pacer.restPerWork()).isBetween(0.49, 0.51);
  }

  private void answers(Work work, int count, int millis) {
    for (int i = 0; i < count; i++) {
      long nanos = Duration.ofMillis(millis).toNanos();
      now += nanos;
      pacer.onAnswer(work, nanos, 10_000);
    }
  }
}
