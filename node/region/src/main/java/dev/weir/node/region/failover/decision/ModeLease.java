package dev.weir.node.region.failover.decision;

import java.util.List;
import java.util.OptionalInt;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;

/**
 * A period in which a node keeps one {@link RoutingMode} and one {@link LwtRegion}. It counts its
 * running statements, so that the node can wait for them before it gives the mode up.
 */
public final class ModeLease {

  /** Remembers the partitions that are written in the failover region alone. */
  @FunctionalInterface
  public interface Journal {

    /** For a mode lease without such writes, or whose region will need a full repair. */
    Journal NONE = _ -> CompletableFuture.completedFuture(true);

    /** A write may be acknowledged only after this has succeeded. */
    CompletionStage<?> record(List<JournalEntry> entries);

    /** Sends the entries that wait for others to join them. Call it every few milliseconds. */
    default void flush() {}
  }

  /**
   * What holds throughout a mode lease.
   *
   * @param holdsHome whether the node's claim keeps all others from the mode AWAY. It does so in
   *     the mode HOME, and usually in the mode BOTH
   * @param outage the number of the outage to repair, if the node holds HOME
   */
  public record Terms(
      RoutingMode routingMode,
      boolean holdsHome,
      LwtRegion lwtRegion,
      boolean needsRepair,
      OptionalInt outage) {

    /** Whether other nodes must respect the node's claim, which then needs a valid lease. */
    boolean needsLock() {
      return holdsHome || routingMode == RoutingMode.AWAY;
    }
  }

  private final Terms terms;
  private final BooleanSupplier lease;
  private final Journal journal;
  private final AtomicInteger statements = new AtomicInteger();
  private final CompletableFuture<Boolean> replaced = new CompletableFuture<>();
  private volatile boolean written;
  private volatile boolean revoked;

  /** Creates one that never lapses, and that holds HOME only in that mode. */
  public ModeLease(RoutingMode routingMode, LwtRegion lwtRegion, boolean needsRepair) {
    this(
        new Terms(
            routingMode,
            routingMode == RoutingMode.HOME,
            lwtRegion,
            needsRepair,
            OptionalInt.empty()),
        () -> true,
        Journal.NONE);
  }

  public ModeLease(Terms terms, BooleanSupplier lease, Journal journal) {
    this.terms = terms;
    this.lease = lease;
    this.journal = journal;
  }

  Terms terms() {
    return terms;
  }

  /** Completes once another mode lease is current, under the monitor of {@link RegionLock}. */
  public CompletionStage<?> replaced() {
    return replaced;
  }

  void onReplaced() {
    replaced.complete(true);
  }

  /** Whether no node of the region can write in the failover region alone. */
  public boolean holdsHome() {
    return terms.holdsHome;
  }

  public RoutingMode routingMode() {
    return terms.routingMode;
  }

  /** An LWT in the failover region must commit in every region, except in the mode AWAY. */
  public LwtRegion lwtRegion() {
    return terms.lwtRegion;
  }

  /** Whether the local database may lack writes that the region acknowledged. */
  public boolean needsRepair() {
    return terms.needsRepair;
  }

  /** Whether an answer must be discarded. Ask after it has arrived, and before {@link #leave}. */
  public boolean isRevoked() {
    return revoked;
  }

  /**
   * Whether the node's {@link ClaimLease} has expired, so that other nodes may have stopped
   * respecting the routing mode. Ask after an answer has arrived.
   */
  public boolean hasLapsed() {
    return !lease.getAsBoolean();
  }

  public Journal journal() {
    return journal;
  }

  /** Marks the answers of the running statements to be discarded. */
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

  /** Whether a node with these rights may pass the mode lease's answers on. */
  boolean isCoveredBy(Rights rights) {
    RoutingMode held = terms.holdsHome ? RoutingMode.HOME : terms.routingMode;
    return (held == rights.routingMode() || !terms.needsLock() || hasLapsed())
        && (lwtRegion() == rights.lwtRegion() || lwtRegion() == LwtRegion.NOWHERE);
  }
}
