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
final class Terms {

  /** The longest wait for an ended term's statements. */
  private static final long DRAIN_NANOS = Duration.ofSeconds(5).toNanos();

  private record Ended(Term term, long atNanos) {}

  private final List<Ended> ended = new ArrayList<>();
  private volatile Term current;

  Terms(Stance first) {
    current = new Term(first, Conditions.NOWHERE, false);
  }

  Term current() {
    return current;
  }

  Term enter(boolean writes) {
    while (true) {
      Term term = current;
      term.enter(writes);
      if (term.equals(current)) {
        return term;
      }
      term.leave();
    }
  }

  void begin(Term next, long nowNanos) {
    ended.removeIf(each -> each.term().isEmpty());
    ended.add(new Ended(current, nowNanos));
    current = next;
  }

  /** Returns whether no statement needs more than {@code kept}. Revokes the terms that overstay. */
  boolean drainTo(Rights kept, boolean atOnce, long nowNanos) {
    boolean drained = true;
    for (Ended each : ended) {
      Term term = each.term();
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
  void revoke(Stance stance) {
    ended.stream().map(Ended::term).filter(term -> term.stance() == stance).forEach(Term::revoke);
  }
}
