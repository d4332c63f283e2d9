package dev.weir.node.admission;

/** A limit on concurrent database requests. Thread-safe and non-blocking. */
sealed interface ConcurrencyLimit permits ConcurrencyLimit.Fixed, AdaptiveLimit {

  /** The current limit, at least 1. */
  int now();

  /**
   * Records a success.
   *
   * @param inFlight requests in flight when this one started, itself included
   */
  void answered(long nowNanos, long tookNanos, int inFlight);

  /** Records a request that timed out or found the database unavailable. */
  void unanswered(long nowNanos, long tookNanos, int inFlight);

  /** A constant limit. */
  record Fixed(int now) implements ConcurrencyLimit {

    @Override
    public void answered(long nowNanos, long tookNanos, int inFlight) {}

    @Override
    public void unanswered(long nowNanos, long tookNanos, int inFlight) {}
  }
}
