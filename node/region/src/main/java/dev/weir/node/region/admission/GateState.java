package dev.weir.node.region.admission;

/**
 * What a {@link Gate} limits. Each event returns the next state, and the gate's lock guards all
 * states. {@code docs/design/admission.md} has their diagram.
 *
 * <ul>
 *   <li>{@link Open} limits nothing.
 *   <li>{@link SlowStart} and {@link Testing} limit the {@link Crowds} for a few round trips, to
 *       find out whether they queue in the database.
 *   <li>{@link Limiting} limits the crowds that do.
 *   <li>{@link DryRun} only tells when a gate would limit them.
 * </ul>
 */
sealed interface GateState permits Open, SlowStart, Testing, Limiting, DryRun {

  /** Enough to keep three replicas busy, and to outlast one lost request. */
  int MIN_PERMITS = 4;

  /** The number of the crowds' requests that may be in flight. */
  int permits();

  default boolean limits() {
    return permits() < Integer.MAX_VALUE;
  }

  /** Whether the crowds are known to queue in the database. */
  default boolean isProven() {
    return false;
  }

  /** Batches would falsify the rounds of a slow start and of a test. */
  default boolean allowsBatches() {
    return isProven();
  }

  /** Whether operators are to see the waiting requests. */
  default boolean isReported() {
    return limits();
  }

  /** Whether other gates and nodes are to learn of the partitions with a standing queue. */
  default boolean isAnnounced(boolean writes) {
    return isProven();
  }

  /**
   * Whether the limit stays although no request waits.
   *
   * @param congested whether the latest answer was long delayed
   */
  default boolean isNeeded(int running, boolean congested, long nowNanos) {
    return false;
  }

  /** A waiting request with less time left than this is refused. */
  default long expectedNanos() {
    return 0;
  }

  /** Called when a crowd begins to surge. */
  default GateState onSurge(QueuedRequest<?> request, long nowNanos) {
    return this;
  }

  /** Called when the latest crowd forms again, after the gate had none. */
  default GateState onCrowdReturned(long nowNanos) {
    return this;
  }

  /**
   * Learns from the answer to a crowd's request.
   *
   * @param running the crowds' requests in flight
   * @param toleratedNanos the delay that these may cause in the database
   */
  GateState onAnswer(Sample sample, int running, long toleratedNanos);

  /** Called when most answers are late. There is no time for a test then. */
  default GateState onTimingOut(long nowNanos) {
    return Limiting.atLeastPermits(nowNanos);
  }

  /**
   * Called when waiting writes leave with one permit.
   *
   * @param all whether no request waits behind them
   */
  default void onWrites(int count, Batch.Key key, boolean all, long nowNanos) {}

  /** Called every few milliseconds while requests wait. See {@link Window#growIfStalled}. */
  default boolean growIfStalled(long nowNanos) {
    return false;
  }

  /** Called after that, unless the requests in flight hang. */
  default GateState onWaiting(QueuedRequest<?> oldest, int waiting, long nowNanos) {
    return this;
  }

  /** Called before {@link #onAnswer} while {@link HotShards} explains the crowds' delay. */
  default GateState onOtherCause() {
    return this;
  }
}
