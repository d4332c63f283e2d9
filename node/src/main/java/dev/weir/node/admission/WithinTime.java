package dev.weir.node.admission;

import java.time.Duration;

/**
 * The concurrency at which mean latency stays within a target, by Little's law. The bound falls at
 * once when latency exceeds the target. Otherwise it rises in steps while it is in use. Not
 * thread-safe.
 *
 * <p>If latency exceeds the target even at minimum concurrency, load is not the cause. The bound
 * then rises as long as latency does not.
 */
final class WithinTime {

  private static final int FIRST = 64;
  private static final double RISE = 1.05;

  /** Applies while latency is below half the target. */
  private static final double FAST_RISE = 1.5;

  /** Latency counts as increased beyond this factor. */
  private static final double TOLERANCE = 1.1;

  /** After this many windows, requests from a time of higher concurrency have finished. */
  private static final int SETTLED = 10;

  private static final double LATEST = 0.3;

  private final int least;
  private final int most;
  private final double nanos;

  /** Consecutive windows at minimum concurrency. */
  private int looks;

  /** Latency at minimum concurrency if known and above the target; otherwise 0. */
  private double fewestNanos;

  private double smoothNanos;
  private double limit;

  WithinTime(int least, int most, Duration time) {
    this.least = least;
    this.most = most;
    this.nanos = time.toNanos();
    this.limit = Math.clamp(FIRST, least, most);
  }

  int limit() {
    return (int) limit;
  }

  /** Updates the bound from one window's mean latency and peak concurrency. */
  void learn(double meanNanos, int inFlight) {
    smoothNanos += LATEST * (meanNanos - smoothNanos);
    looks = inFlight <= least ? looks + 1 : 0;
    if (meanNanos <= nanos) {
      fewestNanos = 0;
    } else if (looks >= SETTLED) {
      fewestNanos = smoothNanos;
    }
    if (fewestNanos == 0) {
      follow(meanNanos, nanos, inFlight);
    } else {
      follow(smoothNanos, TOLERANCE * fewestNanos, inFlight);
    }
  }

  private void follow(double tookNanos, double wantedNanos, int inFlight) {
    if (tookNanos > wantedNanos) {
      limit = Math.max(least, Math.min(limit, inFlight * wantedNanos / tookNanos));
    } else if (inFlight >= limit / 2) {
      double rise = tookNanos < wantedNanos / 2 ? FAST_RISE : RISE;
      limit = Math.min(most, limit * rise + 1);
    }
  }
}
