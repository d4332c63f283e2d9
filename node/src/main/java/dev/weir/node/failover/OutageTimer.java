package dev.weir.node.failover;

/**
 * Tells an outage of the local database from a stall that its callers can wait for. Only an outage
 * moves the region's {@code LOCAL_*} statements to another region. The timer measures how long the
 * probes have failed, because a breaker stays open after a stall has ended. Thread-safe.
 */
final class OutageTimer {

  /**
   * Callers do not wait for a database that answers with errors, so such an outage counts this much
   * sooner.
   */
  private static final int ERRORS_SOONER = 5;

  /** A longer gap between two failed probes is a pause of this process. */
  private final long maxStepNanos;

  private final long delayNanos;
  private volatile boolean failing;
  private volatile boolean expired;
  private long failingNanos;

  /**
   * The part of {@link #failingNanos} since the latest timeout. A dying database may time out once.
   */
  private long refusingNanos;

  private long latestNanos;

  OutageTimer(FailoverSettings settings, long nowNanos) {
    this.delayNanos = settings.regionDelay().toNanos();
    this.maxStepNanos = settings.slowCall().plus(settings.probeEvery()).toNanos();
    this.latestNanos = nowNanos;
  }

  /** Records a successful probe, however slow. */
  synchronized void onPassed(long nowNanos) {
    failing = false;
    expired = false;
    refusingNanos = 0;
    failingNanos = 0;
    latestNanos = nowNanos;
  }

  synchronized void onFailed(boolean timedOut, long nowNanos) {
    failing = true;
    long stepNanos = Math.min(nowNanos - latestNanos, maxStepNanos);
    failingNanos += stepNanos;
    refusingNanos = timedOut ? 0 : refusingNanos + stepNanos;
    latestNanos = nowNanos;
    if (failingNanos >= delayNanos || refusingNanos >= delayNanos / ERRORS_SOONER) {
      expired = true;
    }
  }

  /** Whether the latest probe has failed. */
  boolean isFailing() {
    return failing;
  }

  boolean hasExpired() {
    return expired;
  }
}
