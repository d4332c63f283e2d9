package dev.weir.node.foundation.eventloops;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Tells a node's timers whether the node has work. The node is idle after a whole {@link #PERIOD}
 * without a call of {@link #used}. Its timers then take long pauses, and the next call ends those
 * pauses at once.
 *
 * <p>Thread-safe. Under load a request costs one volatile read.
 */
public final class Activity {

  /** How often to call {@link #endPeriod}. Without those calls the node is never idle. */
  public static final Duration PERIOD = Duration.ofSeconds(15);

  /**
   * The pause of a timer that looks for outside changes, such as a database outage, on an idle
   * node. The console would plot a pause of 3 s as a gap.
   */
  public static final Duration IDLE_POLL = Duration.ofMillis(2_500);

  /** The pause of a timer that has no work on an idle node. */
  public static final Duration IDLE_SLEEP = Duration.ofMinutes(1);

  private enum State {
    USED,
    UNUSED,
    IDLE
  }

  private final AtomicReference<State> state = new AtomicReference<>(State.USED);
  private final List<Runnable> wakeUps = new CopyOnWriteArrayList<>();

  /** Records a request, or other work that needs punctual timers. Does not block. */
  public void used() {
    if (state.get() != State.USED && state.getAndSet(State.USED) == State.IDLE) {
      wakeUps.forEach(Runnable::run);
    }
  }

  public void endPeriod() {
    state.updateAndGet(now -> now == State.USED ? State.UNUSED : State.IDLE);
  }

  public boolean isIdle() {
    return state.get() == State.IDLE;
  }

  /** Starts a timer whose first run is at once. This object refers to the timer for good. */
  public AdaptiveTimer schedule(
      ScheduledExecutorService thread, Duration pause, Duration idlePause, Runnable task) {
    var timer = new AdaptiveTimer(thread, task, () -> isIdle() ? idlePause : pause);
    onWake(timer::wake);
    timer.wake();
    return timer;
  }

  /** Adds a task for each end of idleness. It must not block. */
  public void onWake(Runnable wakeUp) {
    wakeUps.add(wakeUp);
  }
}
