package dev.weir.chaos.sim.decision;

import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.sim.kernel.EventQueue;
import dev.weir.node.failover.decision.Conditions;
import dev.weir.node.failover.decision.Stance;
import dev.weir.node.failover.decision.Term;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * The applications' data, and the checks of every answer that reaches a caller. All hints are lost,
 * so only a repair brings the refuge's writes home.
 */
final class DataCentres {

  private final EventQueue events;
  private final BiConsumer<Invariant, String> violated;
  private final Map<Invariant, Long> judged = new EnumMap<>(Invariant.class);
  private final Map<Enum<?>, Long> lastAnswerNanos = new HashMap<>();
  private final Set<Long> locksAtHome = new HashSet<>();
  private final Set<Long> locksAtRefuge = new HashSet<>();
  private final Set<Long> granted = new HashSet<>();

  /** Numbers the writes that only the refuge has. */
  private long written;

  private long acknowledged;
  private long repaired;

  /** Whether a node has taken the region for lost since the last condition at home. */
  private boolean mayMove;

  private int nodesThatKnowLost;

  DataCentres(EventQueue events, BiConsumer<Invariant, String> violated) {
    this.events = events;
    this.violated = violated;
  }

  Map<Invariant, Long> judged() {
    return judged;
  }

  /** Notes that a node has learned of {@code declare-lost}, or of its end. */
  void learnedLost(boolean lost) {
    nodesThatKnowLost += lost ? 1 : -1;
    mayMove |= lost;
  }

  /** Reads and writes in this stance. Run the result if the caller gets the answer. */
  Runnable readAndWrite(Stance stance) {
    long startNanos = events.nanos();
    long write = stance == Stance.AWAY ? ++written : 0;
    boolean stale = stance == Stance.HOME && acknowledged > repaired;
    return () -> {
      acknowledged = Math.max(acknowledged, write);
      check(Invariant.CQL_STALE, stale, "a read at home misses a write of the outage");
      if (stance != Stance.BOTH) {
        Stance rival = stance == Stance.HOME ? Stance.AWAY : Stance.HOME;
        check(Invariant.CQL_STALE, overlaps(stance, rival, startNanos), "HOME and AWAY overlap");
      }
    };
  }

  /**
   * Tries to take a lock. Run the result if the caller gets the answer. Locks from home always
   * reach the refuge, because {@code declare-lost} waives the others.
   */
  Runnable takeLock(long lock, Term term) {
    long startNanos = events.nanos();
    boolean atHome = term.conditions() == Conditions.HOME;
    boolean applied = (atHome ? locksAtHome : locksAtRefuge).add(lock);
    return () -> {
      if (applied && (atHome || term.stance() != Stance.AWAY)) {
        (atHome ? locksAtRefuge : locksAtHome).add(lock);
      }
      Conditions rival = atHome ? Conditions.REFUGE : Conditions.HOME;
      check(Invariant.CQL_LOCK, applied && !granted.add(lock), "a lock is granted twice");
      check(
          Invariant.CQL_LOCK,
          overlaps(term.conditions(), rival, startNanos),
          "two regions grant locks");
      check(Invariant.CQL_LOCK, !atHome && !mayMove, "conditions leave a region that is not lost");
      mayMove = atHome ? nodesThatKnowLost > 0 : mayMove;
    };
  }

  /** Starts a repair, which covers the writes up to now. Run the result to end it. */
  Runnable repair() {
    long covered = written;
    List<Long> locks = List.copyOf(locksAtRefuge);
    return () -> {
      repaired = Math.max(repaired, covered);
      locksAtHome.addAll(locks);
    };
  }

  private boolean overlaps(Enum<?> place, Enum<?> rival, long startNanos) {
    lastAnswerNanos.put(place, events.nanos());
    return lastAnswerNanos.getOrDefault(rival, 0L) > startNanos;
  }

  private void check(Invariant invariant, boolean broken, String what) {
    judged.merge(invariant, 1L, Long::sum);
    if (broken) {
      violated.accept(invariant, what);
    }
  }
}
