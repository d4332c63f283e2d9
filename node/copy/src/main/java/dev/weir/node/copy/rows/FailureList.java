package dev.weir.node.copy.rows;

import dev.weir.node.copy.rows.RangeResult.Failure;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the failures of a range. Beyond {@link RangeResult#MAX_LISTED}, the last one grows to
 * cover the others, so no failed token is forgotten.
 */
public final class FailureList {
  private final List<Failure> failures = new ArrayList<>();

  public void add(Failure failure) {
    boolean continuesLast = !failures.isEmpty() && touch(failures.getLast(), failure);
    if (continuesLast || failures.size() == RangeResult.MAX_LISTED) {
      failures.add(merged(failures.removeLast(), failure));
    } else {
      failures.add(failure);
    }
  }

  public List<Failure> toList() {
    return List.copyOf(failures);
  }

  private static boolean touch(Failure a, Failure b) {
    return a.side() == b.side()
        && a.unreadable() == b.unreadable()
        && a.range().after() <= b.range().upTo()
        && b.range().after() <= a.range().upTo();
  }

  private static Failure merged(Failure first, Failure next) {
    var both =
        new TokenRange(
            Math.min(first.range().after(), next.range().after()),
            Math.max(first.range().upTo(), next.range().upTo()));
    return new Failure(both, first.side(), first.unreadable() && next.unreadable(), first.error());
  }
}
