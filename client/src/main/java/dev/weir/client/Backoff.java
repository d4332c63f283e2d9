package dev.weir.client;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Reconnect delays: exponential with full jitter ("Exponential Backoff And Jitter", AWS
 * Architecture Blog, 2015). The jitter keeps the clients of a restarted node from reconnecting all
 * at once.
 *
 * @param min upper bound of the first delay
 * @param max upper bound of every delay
 */
record Backoff(Duration min, Duration max, RandomGenerator random) {

  private static final int MAX_DOUBLINGS = 20;

  /**
   * Returns a uniformly random delay between 0 and the current bound.
   *
   * @param failures consecutive failures, 1 or more
   */
  long delayNanos(int failures) {
    int doublings = Math.min(failures - 1, MAX_DOUBLINGS);
    long bound = Math.min(max.toNanos(), min.toNanos() << doublings);
    return random.nextLong(bound + 1);
  }
}
