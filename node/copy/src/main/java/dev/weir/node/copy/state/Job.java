package dev.weir.node.copy.state;

import dev.weir.node.copy.rows.FailureList;
import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.TokenRange;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/**
 * The state of one token range in the backfill or in a comparison.
 *
 * @param version counts the changes of its row; 0 while it has none
 * @param owner the {@link Participant} that works on the range, and holds it while its heartbeat
 *     goes on
 */
public record Job(int number, int version, Optional<UUID> owner, Optional<Outcome> outcome) {

  private static final Duration FIRST_RETRY = Duration.ofSeconds(2);
  private static final int MAX_DOUBLINGS = 6;

  /** The latest result, from round {@code round}. */
  public record Outcome(int round, int tries, long atMillis, RangeResult result) {}

  static Job untouched(int number) {
    return new Job(number, 0, Optional.empty(), Optional.empty());
  }

  /** Whether the range is copied, or equal. Changing rows are left to their rechecks. */
  public boolean done() {
    return outcome
        .map(Outcome::result)
        .filter(result -> result.failures().isEmpty() && result.differing() == 0)
        .isPresent();
  }

  /** Returns the result that counts in the present round of {@code pass}. */
  public Optional<RangeResult> result(Pass pass) {
    return outcome
        .filter(last -> last.round() == pass.round() || (done() && pass.keeps(number)))
        .map(Outcome::result);
  }

  public boolean isDue(Pass pass, long nowMillis) {
    long due = dueMillis(pass);
    return due != Long.MAX_VALUE && nowMillis >= due;
  }

  /** When the range needs work. The backfill retries after 2 s, and at most after 128 s. */
  long dueMillis(Pass pass) {
    if (result(pass).isEmpty()) {
      return Long.MIN_VALUE;
    }
    Outcome last = outcome.orElseThrow();
    long pause = FIRST_RETRY.toMillis() << Math.min(last.tries() - 1, MAX_DOUBLINGS);
    return pass.copies() && !done() ? last.atMillis() + pause : Long.MAX_VALUE;
  }

  /** Returns the tokens to work on. The backfill repeats only what failed. */
  public List<TokenRange> parts(Pass pass, TokenRange whole) {
    return outcome
        .filter(_ -> pass.copies())
        .map(last -> last.result().failures().stream().map(Failure::range).toList())
        .orElse(List.of(whole));
  }

  /** Sums the results of the {@link #parts}. */
  public Outcome after(Pass pass, List<RangeResult> results, long nowMillis) {
    List<RangeResult> counted = new ArrayList<>(results);
    outcome.filter(_ -> pass.copies()).map(Outcome::result).ifPresent(counted::add);
    FailureList failures = new FailureList();
    results.forEach(result -> result.failures().forEach(failures::add));
    var sum =
        new RangeResult(
            counted.stream().mapToLong(RangeResult::rows).sum(),
            failures.toList(),
            results.stream().mapToLong(RangeResult::differing).sum(),
            results.stream().flatMap(result -> result.examples().stream()).toList(),
            results.stream().mapToLong(RangeResult::changing).sum(),
            counted.stream().mapToLong(RangeResult::guessed).sum(),
            counted.stream().mapToLong(RangeResult::leftOut).sum());
    return new Outcome(pass.round(), outcome.map(Outcome::tries).orElse(0) + 1, nowMillis, sum);
  }
}
