package dev.weir.node.failover.decision;

/**
 * What a node wants, claims or holds of the lock.
 *
 * @param moved whether conditions may commit at the refuge alone, which keeps them there until the
 *     repair
 */
record Rights(RoutingMode stance, LwtRegion conditions, boolean moved) {

  static final Rights NONE = new Rights(RoutingMode.WAITING, LwtRegion.NOWHERE, false);
  static final Rights HOME = new Rights(RoutingMode.HOME, LwtRegion.HOME, false);

  /** Returns the rights that both have. */
  Rights and(Rights other) {
    return new Rights(
        stance == other.stance ? stance : RoutingMode.WAITING,
        conditions == other.conditions ? conditions : LwtRegion.NOWHERE,
        moved && other.moved);
  }

  /** Returns the rights that outlast a lease. */
  Rights withoutStance() {
    return new Rights(RoutingMode.WAITING, conditions, false);
  }
}
