package dev.weir.node.failover.decision;

/**
 * What a node wants, claims or holds of the lock.
 *
 * @param moved whether conditions may commit at the refuge alone, which keeps them there until the
 *     repair
 */
record Rights(Stance stance, Conditions conditions, boolean moved) {

  static final Rights NONE = new Rights(Stance.WAITING, Conditions.NOWHERE, false);
  static final Rights HOME = new Rights(Stance.HOME, Conditions.HOME, false);

  /** Returns the rights that both have. */
  Rights and(Rights other) {
    return new Rights(
        stance == other.stance ? stance : Stance.WAITING,
        conditions == other.conditions ? conditions : Conditions.NOWHERE,
        moved && other.moved);
  }

  /** Returns the rights that outlast a lease. */
  Rights withoutStance() {
    return new Rights(Stance.WAITING, conditions, false);
  }
}
