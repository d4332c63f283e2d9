package dev.weir.node.copy.state;

/**
 * One walk over all ranges: the history or a comparison.
 *
 * @param number names its rows in the table of ranges; a resumed comparison keeps it
 * @param round counts the requests for a pass; each node acknowledges the latest
 * @param gaps the number of gaps before it began; {@value #NOT_BEGUN} until then
 */
public record Pass(int number, int round, int gaps, long beganMillis, Stage stage) {

  static final int NOT_BEGUN = -1;
  private static final int HISTORY = 1;

  /** How far a pass is. */
  public enum Stage {
    /** Some node has yet to acknowledge the round. */
    WAITING,
    RUNNING,
    /** Every range was tried, and some failed or differ. */
    ENDED,
    SUCCEEDED
  }

  static Pass history(long nowMillis) {
    return requested(HISTORY, nowMillis);
  }

  static Pass requested(int round, long nowMillis) {
    return new Pass(round, round, NOT_BEGUN, nowMillis, Stage.WAITING);
  }

  public boolean copies() {
    return number == HISTORY;
  }

  /** Whether every range was tried. */
  public boolean ended() {
    return stage == Stage.ENDED || stage == Stage.SUCCEEDED;
  }

  /** Whether nodes look for ranges to work on. Only the history retries by itself. */
  public boolean hasWork() {
    return stage == Stage.RUNNING || (stage == Stage.ENDED && copies());
  }

  /** A resumed pass keeps its equal ranges only if no gap came after its first begin. */
  Pass begun(int gapsSoFar, long nowMillis) {
    return gaps == gapsSoFar
        ? at(Stage.RUNNING)
        : new Pass(round, round, gapsSoFar, nowMillis, Stage.RUNNING);
  }

  Pass resumed() {
    return new Pass(number, round + 1, gaps, beganMillis, Stage.WAITING);
  }

  Pass at(Stage next) {
    return new Pass(number, round, gaps, beganMillis, next);
  }
}
