package dev.weir.chaos.checker;

/**
 * A count of operations and of their failures. Runs that are too small to check alone can be added
 * up.
 */
public record Share(long operations, long failed) {

  static final Share NONE = new Share(0, 0);

  /** Returns the sum. */
  public Share and(Share other) {
    return new Share(operations + other.operations, failed + other.failed);
  }

  public boolean isMoreThan(int perMille) {
    return failed * 1_000 > operations * perMille;
  }
}
