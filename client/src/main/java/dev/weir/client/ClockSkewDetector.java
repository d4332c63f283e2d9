package dev.weir.client;

import java.util.concurrent.TimeUnit;

/**
 * Decides which clock is wrong when a node's is more than a minute ahead of the local one. If any
 * node agreed with the local clock in the last minute, the fast node is wrong. If none agrees for 5
 * s, enough to connect to all nodes, the local clock is wrong. Not thread-safe.
 */
final class ClockSkewDetector {

  /** Whether to trust a node's clock. */
  enum Verdict {
    /** The client follows the node's clock. */
    RIGHT,
    /** Too few nodes have responded to decide. */
    UNKNOWN,
    /** The client keeps its own time. */
    AHEAD
  }

  /** Nodes accept timestamps up to this far in the future. */
  static final long MAX_DRIFT_MICROS = TimeUnit.MINUTES.toMicros(1);

  private static final long AGREED_NANOS = TimeUnit.MINUTES.toNanos(1);
  private static final long ENOUGH_NANOS = TimeUnit.SECONDS.toNanos(5);

  private boolean anyAgreed;
  private long agreedNanos;
  private boolean anyFar;

  /** Since when every node has been far ahead. */
  private long farNanos;

  /**
   * Classifies the clock of a response.
   *
   * @param aheadMicros node time minus local time
   * @param nowNanos ticker time
   */
  Verdict classify(long aheadMicros, long nowNanos) {
    if (aheadMicros <= MAX_DRIFT_MICROS) {
      anyAgreed = true;
      agreedNanos = nowNanos;
      anyFar = false;
      return Verdict.RIGHT;
    }
    if (anyAgreed && nowNanos - agreedNanos < AGREED_NANOS) {
      return Verdict.AHEAD;
    }
    if (!anyFar) {
      anyFar = true;
      farNanos = nowNanos;
    }
    return nowNanos - farNanos < ENOUGH_NANOS ? Verdict.UNKNOWN : Verdict.RIGHT;
  }
}
