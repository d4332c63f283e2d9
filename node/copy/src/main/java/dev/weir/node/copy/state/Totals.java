package dev.weir.node.copy.state;

import dev.weir.node.copy.rows.RangeResult;
import java.util.List;
import java.util.stream.Stream;

/**
 * The summed results of some token ranges in a copy's backfill or comparison. {@link RangeResult}
 * explains the counts of rows.
 *
 * @param failed the first {@value #MAX_LISTED} ranges with failures
 * @param differing the first {@value #MAX_LISTED} ranges with differences
 */
public record Totals(
    int rangesDone,
    int rangesFailed,
    int rangesDiffering,
    long rows,
    long differingRows,
    long changingRows,
    long guessedTtls,
    long leftOutRows,
    List<Job> failed,
    List<Job> differing) {

  public static final int MAX_LISTED = 20;

  static final Totals NONE = new Totals(0, 0, 0, 0, 0, 0, 0, 0, List.of(), List.of());

  static Totals of(List<Job> jobs, Pass pass) {
    return jobs.stream()
        .flatMap(job -> job.result(pass).map(result -> of(job, result)).stream())
        .reduce(NONE, Totals::plus);
  }

  private static Totals of(Job job, RangeResult result) {
    boolean failed = !result.failures().isEmpty();
    boolean differs = result.differing() > 0;
    return new Totals(
        job.done() ? 1 : 0,
        failed ? 1 : 0,
        differs && !failed ? 1 : 0,
        result.rows(),
        result.differing(),
        result.changing(),
        result.guessed(),
        result.leftOut(),
        failed ? List.of(job) : List.of(),
        differs ? List.of(job) : List.of());
  }

  Totals plus(Totals other) {
    return new Totals(
        rangesDone + other.rangesDone,
        rangesFailed + other.rangesFailed,
        rangesDiffering + other.rangesDiffering,
        rows + other.rows,
        differingRows + other.differingRows,
        changingRows + other.changingRows,
        guessedTtls + other.guessedTtls,
        leftOutRows + other.leftOutRows,
        first(failed, other.failed),
        first(differing, other.differing));
  }

  private static List<Job> first(List<Job> some, List<Job> more) {
    return more.isEmpty() || some.size() == MAX_LISTED
        ? some
        : Stream.concat(some.stream(), more.stream()).limit(MAX_LISTED).toList();
  }

  public int rangesTried() {
    return rangesDone + rangesFailed + rangesDiffering;
  }
}
