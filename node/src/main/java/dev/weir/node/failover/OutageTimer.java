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
  private boolean silent;
  private long failingNanos;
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
    silent = false;
    failingNanos = 0;
    latestNanos = nowNanos;
  }

  synchronized void onFailed(boolean timedOut, long nowNanos) {
    failing = true;
    silent |= timedOut;
    failingNanos += Math.min(nowNanos - latestNanos, maxStepNanos);
    latestNanos = nowNanos;
    if (failingNanos >= (silent ? delayNanos : delayNanos / ERRORS_SOONER)) {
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
