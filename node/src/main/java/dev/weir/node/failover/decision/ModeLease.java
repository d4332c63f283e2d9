package dev.weir.node.failover.decision;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/** A period in which a node serves in one way. Counts the statements that rely on it. */
public final class ModeLease {

  /** Remembers the partitions that are written in the failover region alone. */
  @FunctionalInterface
  public interface Journal {

    /** For a term without such writes, or whose region will need a full repair. */
    Journal NONE = _ -> CompletableFuture.completedFuture(true);

    /** A write may be acknowledged only after this has succeeded. */
    CompletionStage<?> record(List<JournalEntry> entries);
  }

  private final RoutingMode stance;
  private final LwtRegion conditions;
  private final boolean behind;
  private final BooleanSupplier lease;
  private final Journal journal;
  private final AtomicInteger statements = new AtomicInteger();
  private volatile boolean written;
  private volatile boolean revoked;

  public ModeLease(RoutingMode stance, LwtRegion conditions, boolean behind) {
    this(stance, conditions, behind, () -> true, Journal.NONE);
  }

  public ModeLease(
      RoutingMode stance,
      LwtRegion conditions,
      boolean behind,
      BooleanSupplier lease,
      Journal journal) {
    this.lease = lease;
    this.journal = journal;
    this.stance = stance;
    this.conditions = conditions;
    this.behind = behind;
  }

  public RoutingMode stance() {
    return stance;
  }

  /** Unless the stance names the same place, a condition must commit in every region. */
  public LwtRegion conditions() {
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

  /**
   * Whether the other nodes may have stopped respecting the stance. Ask after an answer has
   * arrived.
   */
  public boolean hasLapsed() {
    return !lease.getAsBoolean();
  }

  public Journal journal() {
    return journal;
  }

  /** Voids the answers that are still to come. */
  public void revoke() {
    revoked = true;
  }

  /** Ends a statement that {@link RegionDecision#enter} has counted. */
  public void leave() {
    statements.decrementAndGet();
  }

  void enter(boolean writes) {
    if (writes && !written) {
      written = true;
    }
    statements.incrementAndGet();
  }

  boolean hadWrites() {
    return written;
  }

  boolean isEmpty() {
    return statements.get() == 0;
  }

  /** Whether a node with these rights may pass the term's answers on. */
  boolean isCoveredBy(Rights rights) {
    return (stance == rights.stance() || !stance.needsLock() || hasLapsed())
        && (conditions == rights.conditions() || conditions == LwtRegion.NOWHERE);
  }
}
