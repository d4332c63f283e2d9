package dev.weir.node.admission;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Computes the retry-after time of refused requests, between {@link #MIN} and {@link #MAX}. The
 * time grows with the recent refusal rate. Jitter keeps clients from retrying together.
 *
 * <p>{@link #record} is guarded by the lock of {@link AdmissionControl}.
 */
final class RetryAfterHint {

  static final Duration MIN = Duration.ofMillis(50);
  static final Duration MAX = Duration.ofSeconds(2);

  private static final double RANGE = MAX.toNanos() / (double) MIN.toNanos();
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The fraction of the pressure that remains after one step. */
  private static final double DECAY = 0.8;

  private final RandomGenerator random;

  private volatile double pressure;
  private boolean begun;
  private long stepNanos;
  private int requests;
  private int refused;

  RetryAfterHint(RandomGenerator random) {
    this.random = random;
  }

  /** Records that a request was admitted or refused. */
  void record(long nowNanos, boolean taken) {
    if (!begun) {
      begun = true;
      stepNanos = nowNanos;
    }
    long steps = (nowNanos - stepNanos) / STEP_NANOS;
    if (steps > 0) {
      double kept = Math.pow(DECAY, steps);
      double latest = requests == 0 ? 0 : refused / (double) requests;
      pressure = kept * pressure + (1 - DECAY) * kept / DECAY * latest;
      stepNanos += steps * STEP_NANOS;
      requests = 0;
      refused = 0;
    }
    requests++;
    refused += taken ? 0 : 1;
  }

  /** The fraction of requests refused over about the last half second. */
  double pressure() {
    return pressure;
  }

  Duration hint() {
    double middle = MIN.toNanos() * Math.pow(RANGE, pressure());
    long nanos = (long) (middle * random.nextDouble(0.5, 1.5));
    return Duration.ofNanos(Math.clamp(nanos, MIN.toNanos(), MAX.toNanos()));
  }
}
