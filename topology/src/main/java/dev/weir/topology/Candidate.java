package dev.weir.topology;

/**
 * A Weir node to which {@link Placement} can assign ranges of channels.
 *
 * @param weight its relative capacity, 1 to {@value #MAX_WEIGHT}
 */
public record Candidate(Member member, int weight, Standing standing) {

  /** The maximum weight. */
  public static final int MAX_WEIGHT = 100;

  /** How placement treats a member. */
  public enum Standing {
    /** Receives its share of the ranges. */
    TAKES,
    /** Keeps its ranges but receives no more: it has just restarted, or is briefly absent. */
    KEEPS,
    /** Hands over all its ranges. */
    LEAVES
  }

  public Candidate {
    if (weight < 1 || weight > MAX_WEIGHT) {
      throw new IllegalArgumentException(
          "weight %d is not within 1..%d".formatted(weight, MAX_WEIGHT));
    }
  }
}
