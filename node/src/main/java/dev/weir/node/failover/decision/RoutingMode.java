package dev.weir.node.failover.decision;

/** How a node serves {@code LOCAL_ONE} and {@code LOCAL_QUORUM}. The names are stored. */
public enum RoutingMode {
  /** Unchanged, at the local database. */
  HOME,
  /**
   * Writes wait, because the region may be about to leave. Reads try {@link #BOTH}. As a claim, it
   * claims nothing.
   */
  WAITING,
  /** Unchanged, at the failover region. */
  AWAY,
  /** On a quorum of every region, which is safe whatever the other nodes do. */
  BOTH,

  /**
   * At the local database, with the fallback mark, because the node has no lease. No claim has this
   * value.
   */
  FALLBACK;

  boolean needsLock() {
    return this == HOME || this == AWAY;
  }
}
