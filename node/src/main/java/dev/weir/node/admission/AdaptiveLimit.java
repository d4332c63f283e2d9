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
 */
final class AdaptiveLimit implements ConcurrencyLimit {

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

  /** Guards the fields below. */
  private final Object lock = new Object();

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
   * @param max upper bound
   * @param timeout the database's request timeout
   */
  AdaptiveLimit(int min, int max, Duration timeout) {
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

  @Override
  public int now() {
    return limit;
  }

  @Override
  public void answered(long nowNanos, long tookNanos, int inFlight) {
    synchronized (lock) {
      sample(nowNanos, tookNanos, inFlight);
    }
  }

  /** Ignores failures that are faster than the mean, because they say nothing about load. */
  @Override
  public void unanswered(long nowNanos, long tookNanos, int inFlight) {
    synchronized (lock) {
      if (tookNanos >= meanNanos) {
        sample(nowNanos, tookNanos, inFlight);
      }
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
}
