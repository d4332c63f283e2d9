package dev.weir.messages;

import java.time.Duration;

/**
 * A request's deadline on this process's {@link Ticker}. Only the remaining time goes over the
 * wire, so clock skew does not matter.
 *
 * @param atNanos ticker time
 */
public record Deadline(long atNanos) {

  /** The maximum timeout of any request. */
  public static final Duration MAX = Duration.ofSeconds(60);

  /** Returns the deadline {@code timeout} from now, capped at {@link #MAX}. */
  public static Deadline in(Duration timeout, Ticker ticker) {
    return after(timeout, ticker.nanos());
  }

  /** As {@link #in}, with a known ticker time. */
  public static Deadline after(Duration timeout, long nowNanos) {
    Duration bounded = timeout.compareTo(MAX) > 0 ? MAX : timeout;
    return new Deadline(nowNanos + bounded.toNanos());
  }

  /** Nanoseconds left; zero or less once the deadline has passed. */
  public long leftNanos(Ticker ticker) {
    return atNanos - ticker.nanos();
  }

  public boolean hasPassed(Ticker ticker) {
    return leftNanos(ticker) <= 0;
  }
}
