package dev.weir.node.server;

import dev.weir.messages.Ticker;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import io.netty.util.concurrent.EventExecutor;
import io.netty.util.concurrent.EventExecutorGroup;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Detects a blocked event loop, which serves no client while the process looks healthy.
 * Thread-safe.
 */
final class EventLoopWatchdog {

  private static final Duration PAUSE = Duration.ofMillis(200);

  private final Map<EventExecutor, Long> lastNanos = new ConcurrentHashMap<>();
  private final Ticker ticker;

  /** Schedules a heartbeat on each thread until the group shuts down. */
  EventLoopWatchdog(EventExecutorGroup threads, Ticker ticker) {
    this.ticker = ticker;
    for (EventExecutor thread : threads) {
      heartbeat(thread);
      PeriodicTask.schedule(thread, PAUSE, PAUSE, () -> heartbeat(thread));
    }
  }

  private void heartbeat(EventExecutor thread) {
    lastNanos.put(thread, ticker.nanos());
  }

  /** The longest time since any thread's last heartbeat. */
  Duration longestStall() {
    long now = ticker.nanos();
    return Duration.ofNanos(
        lastNanos.values().stream().mapToLong(last -> now - last).max().orElse(0));
  }
}
