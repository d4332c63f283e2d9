package dev.weir.node.copy;

import java.time.Duration;

/**
 * Sets the pace of repairs. Each repair reads the source, which also serves the application. So
 * while a database fails them, rounds are rare and have one thread. Not thread-safe.
 */
final class RepairBackoff {

  static final Duration IDLE = Duration.ofMillis(500);

  private static final int PARALLEL_PARTITIONS = 8;

  /** Each failed round doubles the pause, up to 8 s. */
  private static final int MAX_DOUBLINGS = 4;

  private int doublings;

  /** Whether errors have ended a round since the last successful repair. */
  boolean isFailing() {
    return doublings > 0;
  }

  /** The repairs that run at a time. As many errors in a row end a table's round. */
  int parallelism() {
    return isFailing() ? 1 : PARALLEL_PARTITIONS;
  }

  Duration pauseAfter(RepairRound round) {
    if (round.hasRepaired()) {
      doublings = 0;
      return round.hasGivenUp() ? IDLE : Duration.ZERO;
    }
    if (!round.hasGivenUp()) {
      return IDLE;
    }
    doublings = Math.min(doublings + 1, MAX_DOUBLINGS);
    return IDLE.multipliedBy(1L << doublings);
  }
}
