package dev.weir.node.copy.rows;

import dev.weir.node.foundation.requests.RetryPolicy;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.SplittableRandom;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Predicate;

/**
 * The clocks and the sleep of a copy, which tests replace.
 *
 * @param pause blocks the calling thread
 */
public record CopyClock(InstantSource wall, LongSupplier nanoTime, Consumer<Duration> pause) {
  /** Returns a clock that sleeps. An interrupt ends a pause with a CancellationException. */
  public static CopyClock sleeping(InstantSource wall, LongSupplier nanoTime) {
    return new CopyClock(wall, nanoTime, CopyClock::sleep);
  }

  /** The wall clock in microseconds, the unit of write times. */
  public long micros() {
    return ChronoUnit.MICROS.between(Instant.EPOCH, wall.instant());
  }

  /** The wall clock in seconds, the unit of expiry times. */
  public long seconds() {
    return Math.floorDiv(wall.millis(), 1_000);
  }

  /** Retries with this clock's pauses. The clock seeds their jitter. */
  public <A> A retry(
      RetryPolicy policy, Predicate<RuntimeException> mayPass, IntFunction<A> attempt) {
    var random = new SplittableRandom(nanoTime.getAsLong());
    try {
      return policy.run(attempt::apply, mayPass, (length, _) -> pause.accept(length), random);
    } catch (InterruptedException _) {
      throw cancelled();
    }
  }

  private static void sleep(Duration duration) {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException _) {
      throw cancelled();
    }
  }

  private static CancellationException cancelled() {
    Thread.currentThread().interrupt();
    return new CancellationException("interrupted");
  }
}
