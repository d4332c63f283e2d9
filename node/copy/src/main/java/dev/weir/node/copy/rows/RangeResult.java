package dev.weir.node.copy.rows;

import java.util.List;

/**
 * The outcome of copying or comparing one token range.
 *
 * @param rows the source's rows that were copied or compared, outside the failures' tokens
 * @param failures the parts that were left out; at most {@value #MAX_LISTED}, which may be merged
 * @param differing the rows whose difference persisted through all rechecks
 * @param examples describes at most {@value #MAX_LISTED} of them, by key and column, without values
 * @param changing the rows that differed, but changed between all rechecks
 * @param guessed the elements and row markers whose TTL stems from a rule of the operator's file
 * @param leftOut the rows that the operator's file leaves out of a copy into Weir; not in {@code
 *     rows}
 */
public record RangeResult(
    long rows,
    List<Failure> failures,
    long differing,
    List<String> examples,
    long changing,
    long guessed,
    long leftOut) {

  /** Returns a result without guessed TTLs or rows that were left out. */
  public RangeResult(
      long rows, List<Failure> failures, long differing, List<String> examples, long changing) {
    this(rows, failures, differing, examples, changing, 0, 0);
  }

  /** Returns this result with what a comparison has found. */
  public RangeResult withFindings(long nowDiffering, List<String> nowExamples, long nowChanging) {
    return new RangeResult(
        rows, failures, nowDiffering, List.copyOf(nowExamples), nowChanging, guessed, leftOut);
  }

  public static final int MAX_LISTED = 10;

  /** Which database failed. */
  public enum Side {
    SOURCE,
    TARGET
  }

  /**
   * A part that was left out.
   *
   * @param unreadable whether the database answers, but cannot read even the smallest slice
   */
  public record Failure(TokenRange range, Side side, boolean unreadable, String error) {}
}
