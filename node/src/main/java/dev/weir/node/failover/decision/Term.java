package dev.weir.node.failover.decision;

import java.util.concurrent.atomic.AtomicInteger;

/** A period in which a node serves in one way. Counts the statements that rely on it. */
public final class Term {

  private final Stance stance;
  private final Conditions conditions;
  private final boolean behind;
  private final AtomicInteger statements = new AtomicInteger();
  private volatile boolean used;
  private volatile boolean revoked;

  public Term(Stance stance, Conditions conditions, boolean behind) {
    this.stance = stance;
    this.conditions = conditions;
    this.behind = behind;
  }

  public Stance stance() {
    return stance;
  }

  /** Unless the stance names the same place, a condition must commit in every region. */
  public Conditions conditions() {
    return conditions;
  }

  /** Whether the local database may lack writes that the region acknowledged. */
  public boolean isBehind() {
    return behind;
  }

  /** Whether an answer must be discarded. Ask after it has arrived, and before {@link #leave}. */
  public boolean isRevoked() {
    return revoked;
  }

  /** Voids the answers that are still to come. */
  public void revoke() {
    revoked = true;
  }

  /** Ends a statement that {@link RegionDecision#enter} has counted. */
  public void leave() {
    statements.decrementAndGet();
  }

  void enter() {
    if (!used) {
      used = true;
    }
    statements.incrementAndGet();
  }

  boolean wasUsed() {
    return used;
  }

  boolean isEmpty() {
    return statements.get() == 0;
  }

  /** Whether a node with these rights may pass the term's answers on. */
  boolean isCoveredBy(Rights rights) {
    return (stance == rights.stance() || stance == Stance.BOTH || stance == Stance.WAITING)
        && (conditions == rights.conditions() || conditions == Conditions.NOWHERE);
  }
}
