package dev.weir.node.failover.decision;

/** Tells the request pipeline where {@code LOCAL_*} statements run. */
public interface RegionDecision {

  /**
   * Counts a statement until {@link Term#leave}. Lock-free. A statement that enters an AWAY term
   * makes the region behind.
   */
  Term enter();

  /** Returns the term of new statements, which is a new object after each change. */
  Term current();

  /**
   * Reports the node's breakers, every 20 to 250 ms.
   *
   * @param failedOver whether the node has left the local database
   * @param healthy whether the local database is fully back
   */
  void tick(boolean failedOver, boolean healthy, boolean refugeReachable);

  /** Whether a tick every 250 ms is enough. */
  boolean isIdle();

  /** Returns the decision of a node whose {@code LOCAL_*} statements never leave. */
  static RegionDecision atHome() {
    Term home = new Term(Stance.HOME, Conditions.HOME, false);
    return new RegionDecision() {
      @Override
      public Term enter() {
        return home;
      }

      @Override
      public Term current() {
        return home;
      }

      @Override
      public void tick(boolean failedOver, boolean healthy, boolean refugeReachable) {}

      @Override
      public boolean isIdle() {
        return true;
      }
    };
  }
}
