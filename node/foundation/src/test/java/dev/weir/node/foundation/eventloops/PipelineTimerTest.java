package dev.weir.node.foundation.eventloops;

import static dev.weir.node.foundation.eventloops.PipelineTimer.MAX_SLEEP;
import static dev.weir.node.foundation.eventloops.PipelineTimer.TICK;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The timer sleeps while nothing waits, and a request still gets its ticks in time. */
class PipelineTimerTest {

  private final VirtualTime time = new VirtualTime();
  private final long startNanos = time.nanos();
  private final List<Long> tickMillis = new ArrayList<>();
  private Duration idle = Duration.ofMillis(150);
  private Runnable whileAsked = () -> {};
  private final PipelineTimer timer =
      PipelineTimer.start(
          time.scheduler(), List.of(this::failing, this::tick), this::idleNanos, new Activity());
  private boolean fails;

  private void failing() {
    if (fails) {
      throw new IllegalStateException("expected by the test");
    }
  }

  private void tick() {
    tickMillis.add(Duration.ofNanos(time.nanos() - startNanos).toMillis());
  }

  private long idleNanos() {
    whileAsked.run();
    return idle.toNanos();
  }

  private void pass(long millis) {
    time.advance(Duration.ofMillis(millis));
  }

  @Test
  void whileNothingWaits_itTicksOnlyForThePeriodicTask() {
    pass(400);
    assertThat(tickMillis).containsExactly(20L, 170L, 320L);
  }

  @Test
  void aRarePeriodicTask_doesNotStretchTheSleep() {
    idle = Duration.ofSeconds(10);
    time.advance(TICK.plus(MAX_SLEEP));
    assertThat(tickMillis).hasSize(2);
  }

  @Test
  void aRequest_endsTheSleep_andTheOldAlarmAddsNoTick() {
    pass(50);
    idle = Duration.ZERO;
    timer.used();
    timer.used();
    pass(150);
    assertThat(tickMillis).containsExactly(20L, 70L, 90L, 110L, 130L, 150L, 170L, 190L);
  }

  @Test
  void theAlarmOfAnEndedSleep_doesNotEndTheNextSleep() {
    pass(50);
    timer.used();
    pass(200);
    assertThat(tickMillis).containsExactly(20L, 70L, 90L, 240L);
  }

  @Test
  void aRequestJustBeforeTheSleep_preventsIt() {
    whileAsked = timer::used;
    pass(40);
    assertThat(tickMillis).containsExactly(20L, 40L);
  }

  @Test
  void aFailingTask_stopsNeitherTheOthersNorTheTimer() {
    fails = true;
    pass(200);
    assertThat(tickMillis).containsExactly(20L, 170L);
  }
}
