package dev.weir.client;

import dev.weir.messages.MessageId;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A periodic re-read of ids that a follower has passed, because messages may still arrive there.
 *
 * @param from the exclusive lower bound
 * @param dueNanos ticker time of the next read
 */
record Rescan(Lookback lookback, long from, long dueNanos) {

  /** How far back and how often a rescan reads. */
  enum Lookback {

    /** Finds nearly all late messages, within about a second. */
    SHORT(Duration.ofSeconds(4), Duration.ofSeconds(1)),

    /**
     * Finds the rest. 130 s is the longest deadline (60 s), plus the default {@code
     * limits.clock-drift} (60 s), plus 10 s for node clock skew and coalescing.
     */
    LONG(Duration.ofSeconds(130), Duration.ofSeconds(30));

    private final long windowMillis;
    private final long intervalNanos;

    Lookback(Duration window, Duration interval) {
      this.windowMillis = window.toMillis();
      this.intervalNanos = interval.toNanos();
    }

    /** The highest id below the window. In whole seconds, so that followers' reads coalesce. */
    long settled(SendTime now) {
      long seconds = TimeUnit.MILLISECONDS.toSeconds(now.nodeMillis() - windowMillis);
      return MessageId.floor(TimeUnit.SECONDS.toMillis(Math.max(0, seconds))).value() - 1;
    }
  }

  /**
   * When a request was sent.
   *
   * @param nodeMillis node time since 1970
   * @param nanos ticker time
   */
  record SendTime(long nodeMillis, long nanos) {}

  /** The first rescan of a follower that has just read everything above {@code from}. */
  static Rescan begin(Lookback lookback, long from, SendTime sent) {
    return new Rescan(
        lookback, Math.max(from, lookback.settled(sent)), sent.nanos() + lookback.intervalNanos);
  }

  boolean isDue(long position, long nowNanos) {
    return from < position && nowNanos - dueNanos >= 0;
  }

  /**
   * Advances past a read that covered ids up to {@code readTo}. An incomplete read continues with
   * the follower's next request.
   */
  Rescan after(long readTo, SendTime sent) {
    long settled = lookback.settled(sent);
    long next = readTo < settled ? sent.nanos() : sent.nanos() + lookback.intervalNanos;
    return new Rescan(lookback, Math.max(from, Math.min(settled, readTo)), next);
  }

  Rescan dueAt(long atNanos) {
    return new Rescan(lookback, from, atNanos);
  }

  /** Raises the lower bound to at least {@code least}. */
  Rescan above(long least) {
    return least <= from ? this : new Rescan(lookback, least, dueNanos);
  }
}
