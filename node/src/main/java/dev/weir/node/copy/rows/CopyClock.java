package dev.weir.node.copy.rows;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The time of a copy.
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

  private static void sleep(Duration duration) {
    try {
      Thread.sleep(duration);
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
      throw new CancellationException("interrupted");
    }
  }
}
