package dev.weir.node.admission;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;

/**
 * Computes the retry-after time of refused requests, between {@link #LEAST} and {@link #MOST}. The
 * time grows with the recent refusal rate. Jitter keeps clients from retrying together.
 *
 * <p>Thread-safe if the random generator is.
 */
final class BackOff {

  static final Duration LEAST = Duration.ofMillis(50);
  static final Duration MOST = Duration.ofSeconds(2);

  private static final double RANGE = MOST.toNanos() / (double) LEAST.toNanos();
  private static final long STEP_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

  /** The fraction of the pressure that remains after one step. */
  private static final double MEMORY = 0.8;

  private final RandomGenerator random;

  /** Guards the fields below. */
  private final Object lock = new Object();

  private double pressure;
  private boolean begun;
  private long stepNanos;
  private int asked;
  private int refused;

  BackOff(RandomGenerator random) {
    this.random = random;
  }

  /** Records that a request was admitted or refused. */
  void decided(long nowNanos, boolean taken) {
    synchronized (lock) {
      if (!begun) {
        begun = true;
        stepNanos = nowNanos;
      }
      long steps = (nowNanos - stepNanos) / STEP_NANOS;
      if (steps > 0) {
        double kept = Math.pow(MEMORY, steps);
        double latest = asked == 0 ? 0 : refused / (double) asked;
        pressure = kept * pressure + (1 - MEMORY) * kept / MEMORY * latest;
        stepNanos += steps * STEP_NANOS;
        asked = 0;
        refused = 0;
      }
      asked++;
      refused += taken ? 0 : 1;
    }
  }

  /** The fraction of requests refused over about the last half second. */
  double pressure() {
    synchronized (lock) {
      return pressure;
    }
  }

  Duration hint() {
    double middle = LEAST.toNanos() * Math.pow(RANGE, pressure());
    long nanos = (long) (middle * random.nextDouble(0.5, 1.5));
    return Duration.ofNanos(Math.clamp(nanos, LEAST.toNanos(), MOST.toNanos()));
  }
}
