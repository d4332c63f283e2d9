package dev.weir.chaos.suite;

import dev.weir.chaos.checker.evidence.GeneratorStall;
import dev.weir.chaos.checker.evidence.Observations;
import dev.weir.chaos.checker.evidence.Period;
import dev.weir.messages.Ticker;
import java.util.concurrent.locks.LockSupport;

/**
 * Measures this process's stalls from a thread's late wake-ups, because it shares CPUs with the
 * cluster.
 */
final class StallMeter implements AutoCloseable {

  private static final long PAUSE_NANOS = 2_000_000;

  /** A shorter delay is the scheduler's usual one, which I13's tolerance covers. */
  private static final long STALL_NANOS = 20_000_000;

  private final Ticker ticker;
  private final Observations observations;
  private volatile long longestNanos;
  private volatile boolean closed;

  /** Starts measuring. */
  StallMeter(Ticker ticker, Observations observations) {
    this.observations = observations;
    this.ticker = ticker;
    Thread.ofPlatform().daemon().name("standstills").start(this::measure);
  }

  private void measure() {
    while (!closed) {
      long due = ticker.nanos() + PAUSE_NANOS;
      LockSupport.parkNanos(PAUSE_NANOS);
      long woken = ticker.nanos();
      longestNanos = Math.max(longestNanos, woken - due);
      if (woken - due > STALL_NANOS) {
        observations.add(new GeneratorStall(new Period(due, woken)));
      }
    }
  }

  long longestMillis() {
    return longestNanos / 1_000_000;
  }

  @Override
  public void close() {
    closed = true;
  }
}
