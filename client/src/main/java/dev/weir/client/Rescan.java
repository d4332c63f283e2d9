package dev.weir.client;

import dev.weir.messages.MessageId;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/**
 * A periodic re-read of ids that a follower has passed, because messages may still arrive there.
 * Its times are the nodes' milliseconds since 1970, so they hold in every process.
 *
 * <p>A pass over a busy channel takes several reads, one with each of the follower's requests. If
 * the next pass is due first, it starts over, so that the lower bound keeps up with the time.
 *
 * @param from the exclusive lower bound
 * @param resume the id above which an unfinished pass continues; otherwise {@code from}
 * @param dueMillis the time of the next pass
 */
record Rescan(Lookback lookback, long from, long resume, long dueMillis) {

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
    private final long intervalMillis;

    Lookback(Duration window, Duration interval) {
      this.windowMillis = window.toMillis();
      this.intervalMillis = interval.toMillis();
    }

    /** The highest id below the window. In whole seconds, so that followers' reads coalesce. */
    long settled(long nowMillis) {
      long seconds = TimeUnit.MILLISECONDS.toSeconds(nowMillis - windowMillis);
      return MessageId.floor(TimeUnit.SECONDS.toMillis(Math.max(0, seconds))).value() - 1;
    }
  }

  /** The first rescan of a follower that has read everything above {@code from} since this time. */
  static Rescan begin(Lookback lookback, long from, long readMillis) {
    long lowest = Math.max(from, lookback.settled(readMillis));
    return new Rescan(lookback, lowest, lowest, readMillis + lookback.intervalMillis);
  }

  boolean isDue(long position, long nowMillis) {
    return from < position && (resume > from || startsOver(nowMillis));
  }

  /** A time that is too far ahead comes from another clock, and must not put the pass off. */
  private boolean startsOver(long nowMillis) {
    return dueMillis <= nowMillis || dueMillis > nowMillis + lookback.intervalMillis;
  }

  /** The id above which a read at this time looks for late messages. */
  long start(long nowMillis) {
    return startsOver(nowMillis) ? from : resume;
  }

  /** Advances past a read whose messages are delivered up to the id {@code doneTo}. */
  Rescan after(long doneTo, long position, long sentMillis) {
    long lowest = from;
    long next = dueMillis;
    if (start(sentMillis) == from) {
      long settled = lookback.settled(sentMillis);
      lowest = Math.max(from, Math.min(settled, doneTo));
      boolean unfinished = doneTo <= Math.max(from, settled);
      next = unfinished ? sentMillis : sentMillis + lookback.intervalMillis;
    }
    return new Rescan(
        lookback, lowest, doneTo < position ? Math.max(lowest, doneTo) : lowest, next);
  }

  /** Starts the next pass at this time, and reads nothing until then. */
  Rescan dueAt(long atMillis) {
    return new Rescan(lookback, from, from, atMillis);
  }

  /** Raises the lower bound to at least {@code least}. */
  Rescan above(long least) {
    return least <= from ? this : new Rescan(lookback, least, Math.max(least, resume), dueMillis);
  }
}
