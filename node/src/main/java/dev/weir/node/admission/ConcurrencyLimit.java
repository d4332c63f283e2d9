package dev.weir.node.admission;

import com.netflix.concurrency.limits.limit.Gradient2Limit;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A concurrency limit that adapts to database latency, using Netflix's Gradient2. The limit grows
 * slowly while latency matches the recent average, and falls when latency rises. Gradient2
 * tolerates the varying latency of a large cluster. Vegas compares with the best latency ever seen,
 * and would refuse requests that could be served.
 *
 * <p>Two bounds correct the gradient:
 *
 * <ul>
 *   <li>It applies only above {@value #INITIAL_LIMIT} requests, because database throughput grows
 *       with concurrency.
 *   <li>The database gets no more requests than it answers in a tenth of the timeout. The
 *       gradient's baseline is an average, which a ten-minute overload drags up. Requests are
 *       better queued in the node, which orders them.
 * </ul>
 *
 * <p>The limit is updated once per window. A window needs both {@value #WINDOW_MILLIS} ms and
 * {@value #SAMPLES} samples, because a slow database yields few samples.
 *
 * <p>Guarded by the lock of {@link AdmissionControl}, except for {@link #now}.
 */
final class ConcurrencyLimit {

  private static final long WINDOW_MILLIS = 100;
  private static final int SAMPLES = 10;

  /** At least five minutes. */
  private static final int BASELINE_WINDOWS = 3_000;

  private static final double TOLERANCE = 1.5;
  private static final int INITIAL_LIMIT = 256;

  private final int min;
  private final int max;
  private final Gradient2Limit gradient;

  private volatile int limit;

  private final LittlesLawBound latencyBound;
  private boolean begun;
  private long beganNanos;
  private double sumNanos;
  private int samples;
  private int peakInFlight;
  private double meanNanos;

  /**
   * Creates a limit.
   *
   * @param min lower bound, 1 or more
   * @param max upper bound; equal to {@code min} for a fixed limit
   * @param timeout the database's request timeout
   */
  ConcurrencyLimit(int min, int max, Duration timeout) {
    this.min = min;
    this.max = max;
    this.latencyBound = new LittlesLawBound(min, max, timeout.dividedBy(10));
    this.limit = latencyBound.limit();
    this.gradient =
        Gradient2Limit.newBuilder()
            .initialLimit(Math.clamp(INITIAL_LIMIT, min, max))
            .minLimit(min)
            .maxConcurrency(max)
            .longWindow(BASELINE_WINDOWS)
            .rttTolerance(TOLERANCE)
            .queueSizeFunction(now -> Math.max(4, (int) Math.sqrt(now)))
            .build();
  }

  int now() {
    return limit;
  }

  /** Records a success. {@code inFlight} counts the requests at its start, itself included. */
  void answered(long nowNanos, long tookNanos, int inFlight) {
    if (min < max) {
      sample(nowNanos, tookNanos, inFlight);
    }
  }

  /** Ignores failures that are faster than the mean, because they say nothing about load. */
  void unanswered(long nowNanos, long tookNanos, int inFlight) {
    if (min < max && tookNanos >= meanNanos) {
      sample(nowNanos, tookNanos, inFlight);
    }
  }

  private void sample(long nowNanos, long tookNanos, int inFlight) {
    if (!begun) {
      begun = true;
      beganNanos = nowNanos;
    }
    sumNanos += tookNanos;
    samples++;
    peakInFlight = Math.max(peakInFlight, inFlight);
    if (samples >= SAMPLES
        && nowNanos - beganNanos >= TimeUnit.MILLISECONDS.toNanos(WINDOW_MILLIS)) {
      updateLimit();
      beganNanos = nowNanos;
      sumNanos = 0;
      samples = 0;
      peakInFlight = 0;
    }
  }

  private void updateLimit() {
    meanNanos = Math.max(1, sumNanos / samples);
    gradient.onSample(0, (long) meanNanos, peakInFlight, false);
    latencyBound.update(meanNanos, peakInFlight);
    int wanted = Math.max(INITIAL_LIMIT, gradient.getLimit());
    limit = Math.clamp(Math.min(wanted, latencyBound.limit()), min, max);
  }

  /**
   * The concurrency at which mean latency stays within a target, by Little's law. The bound falls
   * at once when latency exceeds the target. Otherwise it rises in steps while it is in use. Not
   * thread-safe.
   *
   * <p>If latency exceeds the target even at minimum concurrency, load is not the cause. The bound
   * then rises as long as latency does not.
   */
  private static final class LittlesLawBound {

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
}
