package dev.weir.node.copy.rows;

/** Receives the progress of the work on a range, on the working thread. */
public interface RangeProgress {
  /**
   * Counts finished rows. Runs after every page and every failed attempt, also with 0 rows.
   *
   * @throws java.util.concurrent.CancellationException to end the work
   */
  void onRows(int rows);

  /** Receives each key that a comparison found different, or could not compare. */
  void onRepairNeeded(KeyPrefix key);
}
