package dev.weir.node.failover.decision;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The current term, and the ended ones that still have statements.
 *
 * <p>No statement is overlooked. It counts itself, and then checks that its term is current. A
 * change replaces the term, and then reads the count. Any thread may call {@link #enter} and {@link
 * #current}; the owner's lock guards the rest.
 */
final class ModeLeases {

  /** The longest wait for an ended term's statements. */
  private static final long DRAIN_NANOS = Duration.ofSeconds(5).toNanos();

  private record Ended(ModeLease term, long atNanos) {}

  private final List<Ended> ended = new ArrayList<>();
  private volatile ModeLease current;

  ModeLeases(RoutingMode first) {
    current = new ModeLease(first, LwtRegion.NOWHERE, false);
  }

  ModeLease current() {
    return current;
  }

  ModeLease enter(boolean writes) {
    while (true) {
      ModeLease term = current;
      term.enter(writes);
      if (term.equals(current)) {
        return term;
      }
      term.leave();
    }
  }

  void begin(ModeLease next, long nowNanos) {
    ended.removeIf(each -> each.term().isEmpty());
    ended.add(new Ended(current, nowNanos));
    current = next;
  }

  /** Returns whether no statement needs more than {@code kept}. Revokes the terms that overstay. */
  boolean drainTo(Rights kept, boolean atOnce, long nowNanos) {
    boolean drained = true;
    for (Ended each : ended) {
      ModeLease term = each.term();
      if (term.isEmpty() || term.isCoveredBy(kept)) {
        continue;
      }
      if (atOnce || nowNanos - each.atNanos() >= DRAIN_NANOS) {
        term.revoke();
      } else {
        drained = false;
      }
    }
    ended.removeIf(each -> each.term().isRevoked());
    return drained;
  }

  /** Revokes the ended terms of this stance. */
  void revoke(RoutingMode stance) {
    ended.stream()
        .map(Ended::term)
        .filter(term -> term.stance() == stance)
        .forEach(ModeLease::revoke);
  }
}
