package dev.weir.topology;

import java.time.Duration;

/**
 * Returns traffic to a region in steps after its outage, as a percentage of the channels. Clients
 * and nodes take the same steps.
 *
 * <pre>
 * outage ─ hold-down ─► 25 % ─ 1 s ─► 50 % ─ 1 s ─► 100 %
 * </pre>
 *
 * <p>The hold-down is a wait without traffic. The steps protect a region whose caches are cold. An
 * outage within a minute of the last step doubles the hold-down, so a region that cannot carry its
 * load is tried less often. An outage during the hold-down only restarts it, because the region had
 * no load to carry. A channel returns once its {@linkplain ChannelId#place percentile} is below the
 * percentage.
 *
 * <p>Times are nanoseconds of the caller's monotonic clock. Not thread-safe.
 */
public final class GradualReturn {

  private static final int[] STEPS = {25, 50};
  private static final int ALL = 100;
  private static final long STEP_NANOS = Duration.ofSeconds(1).toNanos();
  private static final long RELAPSE_NANOS = Duration.ofMinutes(1).toNanos();
  private static final int MAX_HOLD_DOWN_FACTOR = 15;

  private final long firstHoldDownNanos;
  private final long maxHoldDownNanos;
  private long holdDownNanos;
  private boolean hadOutage;
  private long outageNanos;
  private long recoveredNanos;
  private long firstStepNanos;
  private int minShare = ALL;

  /** Starts at 100 %. Relapses raise the hold-down to 15 times {@code firstHoldDown} at most. */
  public GradualReturn(Duration firstHoldDown) {
    this(firstHoldDown, firstHoldDown.multipliedBy(MAX_HOLD_DOWN_FACTOR));
  }

  /** Starts at 100 %. Relapses raise the hold-down to {@code maxHoldDown} at most. */
  public GradualReturn(Duration firstHoldDown, Duration maxHoldDown) {
    maxHoldDownNanos = maxHoldDown.toNanos();
    firstHoldDownNanos = firstHoldDown.toNanos();
    holdDownNanos = firstHoldDownNanos;
  }

  /** Records an outage and starts its hold-down. */
  public void recordOutage(long sinceNanos) {
    if (mayReturn(sinceNanos)) {
      boolean relapse = hadOutage && sinceNanos - recoveredNanos < RELAPSE_NANOS;
      holdDownNanos = relapse ? Math.min(maxHoldDownNanos, 2 * holdDownNanos) : firstHoldDownNanos;
    }
    hadOutage = true;
    outageNanos = sinceNanos;
  }

  /** Whether the hold-down is over. */
  public boolean mayReturn(long nowNanos) {
    return !hadOutage || nowNanos - outageNanos >= holdDownNanos;
  }

  /** Ends the outage. The steps start as soon as the hold-down is over. */
  public void begin(long nowNanos) {
    resumeFrom(0, nowNanos);
    recoveredNanos = firstStepNanos + STEPS.length * STEP_NANOS;
  }

  /** Starts the steps after an evacuation. The region keeps at least {@code share} percent. */
  public void resumeFrom(int share, long nowNanos) {
    minShare = share;
    firstStepNanos = mayReturn(nowNanos) ? nowNanos : outageNanos + holdDownNanos;
  }

  /** The region's percentage of channels, once its outage has ended. */
  public int share(long nowNanos) {
    if (!mayReturn(nowNanos)) {
      return minShare;
    }
    long step = Math.max(0, nowNanos - firstStepNanos) / STEP_NANOS;
    return step < STEPS.length ? Math.max(minShare, STEPS[(int) step]) : ALL;
  }

  /** The hold-down of the latest outage. */
  public Duration holdDown() {
    return Duration.ofNanos(holdDownNanos);
  }
}
