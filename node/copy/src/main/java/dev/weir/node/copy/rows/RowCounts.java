package dev.weir.node.copy.rows;

import dev.weir.node.copy.rows.RangeResult.Failure;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;

/**
 * Counts the rows of a range by token. The result omits the tokens of failures, because a retry
 * counts those again.
 *
 * <p>A failure is known soon after its rows. So older tokens share one count, unless a failure
 * starts or ends between them.
 */
public final class RowCounts {
  /** Far more partitions than the writes in flight can hold. */
  private static final int RECENT_TOKENS = 4_096;

  private record Count(long token, long rows, long guessed, long leftOut) {
    Count plus(Count next) {
      return new Count(
          next.token, rows + next.rows, guessed + next.guessed, leftOut + next.leftOut);
    }
  }

  private final Supplier<List<Failure>> failuresSoFar;
  private List<Count> counts = new ArrayList<>();

  public RowCounts(Supplier<List<Failure>> failuresSoFar) {
    this.failuresSoFar = failuresSoFar;
  }

  /** Adds to the counts of {@link RangeResult}. Tokens come in ascending order. */
  public void add(long token, long rows, long guessed, long leftOut) {
    var count = new Count(token, rows, guessed, leftOut);
    boolean continuesLast = !counts.isEmpty() && counts.getLast().token == token;
    counts.add(continuesLast ? counts.removeLast().plus(count) : count);
    if (counts.size() == 2 * RECENT_TOKENS) {
      mergeOlder();
    }
  }

  /** Returns a result without differences. */
  public RangeResult result(List<Failure> failures) {
    Count sum =
        counts.stream()
            .filter(count -> failures.stream().noneMatch(each -> each.range().has(count.token)))
            .reduce(new Count(0, 0, 0, 0), Count::plus);
    return new RangeResult(sum.rows, failures, 0, List.of(), 0, sum.guessed, sum.leftOut);
  }

  private void mergeOlder() {
    List<Failure> failures = failuresSoFar.get();
    List<Count> merged = new ArrayList<>(2 * RECENT_TOKENS);
    for (Count count : counts.subList(0, RECENT_TOKENS)) {
      boolean joins = !merged.isEmpty() && !areApart(merged.getLast().token, count.token, failures);
      merged.add(joins ? merged.removeLast().plus(count) : count);
    }
    merged.addAll(counts.subList(RECENT_TOKENS, counts.size()));
    counts = merged;
  }

  private static boolean areApart(long lower, long higher, List<Failure> failures) {
    for (Failure failure : failures) {
      TokenRange range = failure.range();
      if ((lower <= range.after() && range.after() < higher)
          || (lower <= range.upTo() && range.upTo() < higher)) {
        return true;
      }
    }
    return false;
  }
}
