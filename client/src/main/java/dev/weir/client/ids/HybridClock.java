package dev.weir.client.ids;

import dev.weir.messages.MessageId;
import java.time.InstantSource;
import java.util.concurrent.atomic.AtomicLong;

/**
 * A hybrid logical clock (Kulkarni et al., 2014) in microseconds. It follows wall time, increases
 * strictly, and stays ahead of every observed time. A write that follows a read therefore has a
 * later timestamp, despite clock skew.
 */
public final class HybridClock {

  private static final long MICROS_PER_MILLI = 1_000;

  private final InstantSource wall;
  private final AtomicLong last = new AtomicLong(Long.MIN_VALUE);

  /** The highest id that was read. */
  private final AtomicLong lastRead = new AtomicLong(Long.MIN_VALUE);

  public HybridClock(InstantSource wall) {
    this.wall = wall;
  }

  /** Returns microseconds since 1970, greater than every time issued or observed so far. */
  public long nextMicros() {
    long now = wallMicros();
    return last.updateAndGet(before -> Math.max(now, before + 1));
  }

  /** The maximum of wall time and all issued or observed times. Does not advance the clock. */
  public long latestMicros() {
    return Math.max(wallMicros(), last.get());
  }

  /** The highest issued or observed time, regardless of wall time; initially 0. */
  public long lastMicros() {
    return Math.max(0, last.get());
  }

  /** Plain wall time in microseconds since 1970. */
  public long wallMicros() {
    return wall.millis() * MICROS_PER_MILLI;
  }

  /** Ensures that later timestamps exceed {@code micros}. */
  public void observe(long micros) {
    if (last.get() < micros) {
      last.accumulateAndGet(micros, Math::max);
    }
  }

  /** Advances past the id's millisecond, so the next message sorts after it. */
  public void observe(MessageId id) {
    observe(id.unixMicros() + MICROS_PER_MILLI - 1);
  }

  /**
   * Records that a message was read. Later timestamps, and ids from a {@link MessageNamer} on this
   * clock, sort after it. The clock advances only to the id's time. Skipping the whole millisecond
   * would push all clocks into the future on a busy channel.
   */
  public void observeRead(MessageId id) {
    observe(id.unixMicros());
    if (lastRead.get() < id.value()) {
      lastRead.accumulateAndGet(id.value(), Math::max);
    }
  }

  /** Whether an id sorts after every message that was read. */
  boolean isAfterRead(MessageId id) {
    return id.value() > lastRead.get();
  }
}
