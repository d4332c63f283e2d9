package dev.weir.node.foundation.eventloops;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.VirtualTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A timer takes long pauses on an idle node, and work ends them at once. */
class ActivityTest {

  private final VirtualTime time = new VirtualTime();
  private final long startNanos = time.nanos();
  private final List<Long> runSeconds = new ArrayList<>();
  private final Activity activity = new Activity();
  private final AdaptiveTimer timer =
      activity.schedule(
          time.scheduler(),
          Duration.ofSeconds(2),
          Duration.ofSeconds(10),
          () -> runSeconds.add(Duration.ofNanos(time.nanos() - startNanos).toSeconds()));

  private void pass(long seconds) {
    time.advance(Duration.ofSeconds(seconds));
  }

  @Test
  void oneRequestInEachPeriod_keepsTheShortPause() {
    activity.endPeriod();
    activity.used();
    activity.endPeriod();
    pass(4);

    assertThat(runSeconds).containsExactly(0L, 2L, 4L);
  }

  @Test
  void work_endsTheLongPause_whoseAlarmAddsNoRun() {
    activity.endPeriod();
    activity.endPeriod();
    pass(17);
    activity.used();
    activity.used();
    pass(5);

    assertThat(runSeconds).containsExactly(0L, 10L, 17L, 19L, 21L);
  }

  @Test
  void aClosedTimer_ignoresItsAlarmAndAWakeUp() {
    pass(1);
    timer.close();
    timer.wake();
    pass(5);

    assertThat(runSeconds).containsExactly(0L);
  }
}
