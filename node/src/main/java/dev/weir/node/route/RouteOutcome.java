package dev.weir.node.route;

/** How this node routed a request. */
public enum RouteOutcome {
  /** This node owns the channel. */
  OWNED,
  /** The request was marked as forwarded, and this node served it as the standby. */
  STANDBY,
  /**
   * The request was marked as forwarded, and this node is neither owner nor standby in its own
   * table. This may cost an extra query.
   */
  FOREIGN,
  /** Forwarded to the owner, which answered. */
  SENT_ON,
  /** Forwarded to the standby, which answered, because the owner was unreachable. */
  SENT_INSTEAD,
  /** Served here because owner and standby were unreachable. This may cost an extra query. */
  FALLEN_BACK,
  /** The request has no channel, or the node has no range table yet. */
  UNROUTED
}
