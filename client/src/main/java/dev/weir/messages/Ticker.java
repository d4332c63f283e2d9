package dev.weir.messages;

/** A monotonic clock; {@link System#nanoTime} in production. */
@FunctionalInterface
public interface Ticker {

  /** Nanoseconds from an arbitrary origin. Only differences are meaningful. */
  long nanos();
}
