package dev.weir.node.store;

import com.github.benmanes.caffeine.cache.Cache;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Limits the background tasks that reads trigger. Only a few run at once, and each key runs at most
 * once in ten minutes, whatever the outcome.
 */
final class BackgroundLimiter<K> {

  private static final int MAX_IN_FLIGHT = 16;
  private static final int MAX_REMEMBERED = 10_000;
  private static final Duration PAUSE = Duration.ofMinutes(10);

  private final Cache<K, Long> startedAtMillis;
  private final AtomicInteger inFlight = new AtomicInteger();
  private final InstantSource wall;

  BackgroundLimiter(InstantSource wall) {
    this.wall = wall;
    this.startedAtMillis = ExpiringCaches.of(MAX_REMEMBERED, PAUSE, wall);
  }

  /** Returns whether the task may start. If so, the caller must call {@link #release}. */
  boolean tryAcquire(K key) {
    long now = wall.millis();
    Long last = startedAtMillis.getIfPresent(key);
    if (last != null && now - last < PAUSE.toMillis()) {
      return false;
    }
    if (inFlight.incrementAndGet() > MAX_IN_FLIGHT) {
      inFlight.decrementAndGet();
      return false;
    }
    startedAtMillis.put(key, now);
    return true;
  }

  void release() {
    inFlight.decrementAndGet();
  }
}
