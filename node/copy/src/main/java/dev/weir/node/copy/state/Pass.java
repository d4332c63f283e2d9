package dev.weir.node.copy.state;

import java.util.Optional;

/**
 * One pass over all token ranges of a copy: the backfill of the existing rows, or a comparison of
 * source and target. A comparison can resume in a new round, for example after a gap: an event
 * after which the target may lack unknown writes.
 *
 * @param number names its rows in the table of ranges; a resumed comparison keeps it
 * @param round counts the requests for a pass; each node acknowledges the latest
 * @param gaps the number of gaps before its latest round began; {@value #NOT_BEGUN} until then
 * @param redo the ranges whose results of earlier rounds a gap has voided
 */
public record Pass(
    int number, int round, int gaps, long beganMillis, Stage stage, Optional<RangeSet> redo) {

  static final int NOT_BEGUN = -1;
  private static final int BACKFILL = 1;

  /** How far a pass is. */
  public enum Stage {
    /** Some node has yet to acknowledge the round. */
    WAITING,
    RUNNING,
    /** Every range was tried, and some failed or differ. */
    ENDED,
    SUCCEEDED
  }

  static Pass backfill(long nowMillis) {
    return requested(BACKFILL, nowMillis);
  }

  static Pass requested(int round, long nowMillis) {
    return new Pass(round, round, NOT_BEGUN, nowMillis, Stage.WAITING, Optional.empty());
  }

  public boolean copies() {
    return number == BACKFILL;
  }

  /** Whether every range was tried. */
  public boolean ended() {
    return stage == Stage.ENDED || stage == Stage.SUCCEEDED;
  }

  /** Whether nodes look for ranges to work on. Only the backfill retries by itself. */
  public boolean hasWork() {
    return stage == Stage.RUNNING || (stage == Stage.ENDED && copies());
  }

  /**
   * Begins the round. A resumed pass keeps the equal ranges that no gap has touched.
   *
   * @param voided the ranges of the gaps since the last round began; empty for all
   */
  Pass begun(int gapsSoFar, Optional<RangeSet> voided, long nowMillis) {
    if (gaps == gapsSoFar) {
      return at(Stage.RUNNING);
    }
    return gaps == NOT_BEGUN || voided.isEmpty()
        ? new Pass(round, round, gapsSoFar, nowMillis, Stage.RUNNING, Optional.empty())
        : new Pass(number, round, gapsSoFar, beganMillis, Stage.RUNNING, voided);
  }

  /**
   * Requests the next round of an ended pass. No range is left to redo, because the ended round has
   * a new result for each.
   */
  Pass resumed() {
    return new Pass(number, round + 1, gaps, beganMillis, Stage.WAITING, Optional.empty());
  }

  Pass at(Stage next) {
    return new Pass(number, round, gaps, beganMillis, next, redo);
  }

  /** Whether this round keeps an earlier round's finding that the range is equal. */
  boolean keeps(int range) {
    return redo.filter(ranges -> ranges.contains(range)).isEmpty();
  }
}
