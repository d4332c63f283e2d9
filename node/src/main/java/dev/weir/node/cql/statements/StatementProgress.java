package dev.weir.node.cql.statements;

import dev.weir.node.foundation.requests.RequestProgress;

/** The progress of a driver's request, or of a coalesced query. Any thread may call. */
public abstract class StatementProgress extends RequestProgress {

  private volatile boolean congested;

  protected StatementProgress(long arrivedNanos) {
    super(arrivedNanos);
  }

  /** The time from its arrival until its driver gives up. */
  public abstract long timeoutNanos();

  /** The driver's request that leads a coalesced query, or else this request itself. */
  public StatementProgress leader() {
    return this;
  }

  /** The one bound on all its waits: for a rule's limit, a gate, another node and a connection. */
  public final long leftNanos(long nowNanos) {
    return arrivedNanos() + timeoutNanos() - nowNanos;
  }

  /**
   * Takes what admission control knows when it lets the statement go.
   *
   * @param baselineNanos the statement's latency on an idle database; 0 if that is unknown
   */
  public void onAdmitted(long baselineNanos, boolean shardCongested) {
    congested = shardCongested;
  }

  public final boolean isShardCongested() {
    return congested;
  }
}
