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
final class LittlesLawBound {

  private static final int INITIAL_LIMIT = 64;
  private static final double RISE = 1.05;

  /** Applies while latency is below half the target. */
  private static final double FAST_RISE = 1.5;

  /** Latency counts as increased beyond this factor. */
  private static final double TOLERANCE = 1.1;

  /** After this many windows, requests from a time of higher concurrency have finished. */
  private static final int SETTLING_WINDOWS = 10;

  private static final double SMOOTHING = 0.3;

  private final int min;
  private final int max;
  private final double nanos;

  /** Consecutive windows at minimum concurrency. */
  private int windowsAtMin;

  /** Latency at minimum concurrency if known and above the target; otherwise 0. */
  private double latencyAtMinNanos;

  private double smoothNanos;
  private double limit;

  LittlesLawBound(int min, int max, Duration time) {
    this.min = min;
    this.max = max;
    this.nanos = time.toNanos();
    this.limit = Math.clamp(INITIAL_LIMIT, min, max);
  }

  int limit() {
    return (int) limit;
  }

  /** Updates the bound from one window's mean latency and peak concurrency. */
  void update(double meanNanos, int inFlight) {
    smoothNanos += SMOOTHING * (meanNanos - smoothNanos);
    windowsAtMin = inFlight <= min ? windowsAtMin + 1 : 0;
    if (meanNanos <= nanos) {
      latencyAtMinNanos = 0;
    } else if (windowsAtMin >= SETTLING_WINDOWS) {
      latencyAtMinNanos = smoothNanos;
    }
    if (latencyAtMinNanos == 0) {
      adjust(meanNanos, nanos, inFlight);
    } else {
      adjust(smoothNanos, TOLERANCE * latencyAtMinNanos, inFlight);
    }
  }

  private void adjust(double tookNanos, double wantedNanos, int inFlight) {
    if (tookNanos > wantedNanos) {
      limit = Math.max(min, Math.min(limit, inFlight * wantedNanos / tookNanos));
    } else if (inFlight >= limit / 2) {
      double rise = tookNanos < wantedNanos / 2 ? FAST_RISE : RISE;
      limit = Math.min(max, limit * rise + 1);
    }
  }
}
