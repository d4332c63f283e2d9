package dev.weir.node.importer;

import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Exponential backoff with jitter for an import's requests.
 *
 * @param tries total attempts, at least 1
 * @param firstPause the pause before the second attempt
 * @param maxPause the longest pause, unless the node requests more
 */
public record RetryPolicy(int tries, Duration firstPause, Duration maxPause) {

  /** Outlasts the restart of a node and most failovers. */
  public static final RetryPolicy DEFAULT =
      new RetryPolicy(12, Duration.ofMillis(50), Duration.ofSeconds(5));

  private static final int MAX_DOUBLINGS = 20;

  public RetryPolicy {
    if (tries < 1) {
      throw new IllegalArgumentException("%d tries: at least one is needed".formatted(tries));
    }
  }

  /**
   * The pause after {@code failed} failures.
   *
   * @param hint the minimum that the node requested
   */
  Duration pause(int failed, Duration hint, RandomGenerator random) {
    Duration doubled = firstPause.multipliedBy(1L << Math.min(failed - 1, MAX_DOUBLINGS));
    Duration bounded = doubled.compareTo(maxPause) < 0 ? doubled : maxPause;
    long nanos = bounded.toNanos();
    Duration jittered = Duration.ofNanos(nanos / 2 + (nanos > 1 ? random.nextLong(nanos / 2) : 0));
    return jittered.compareTo(hint) < 0 ? hint : jittered;
  }
}
