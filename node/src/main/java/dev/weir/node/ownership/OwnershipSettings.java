package dev.weir.node.ownership;

import dev.weir.topology.Candidate;
import dev.weir.topology.ChannelRange;
import java.time.Duration;

/**
 * Settings of range ownership. All but {@code weight} must be equal throughout a region.
 *
 * @param ranges the number of channel ranges
 * @param weight this node's relative share of them
 * @param restart how long a restarting node keeps its ranges
 * @param holdDown how long a node gets no new ranges after a crash
 * @param settle how long a new node waits for ranges, so that nodes that start together share one
 *     plan
 * @param merge how long the coordinator waits for both sides' tables after a merge
 * @param formation how long moves are unlimited after the region's first table
 * @param moves the most ranges per step that move between two remaining nodes
 * @param step the time between steps
 */
public record OwnershipSettings(
    int ranges,
    int weight,
    Duration restart,
    Duration holdDown,
    Duration settle,
    Duration merge,
    Duration formation,
    int moves,
    Duration step) {

  private static final Duration SETTLE = Duration.ofMillis(500);
  private static final Duration MERGE = Duration.ofSeconds(1);
  private static final Duration FORMATION = Duration.ofSeconds(10);
  private static final Duration STEP = Duration.ofSeconds(1);
  private static final int STEPS = 8;

  public OwnershipSettings {
    if (ranges < 1 || ranges > ChannelRange.MAX_COUNT) {
      throw new IllegalArgumentException(
          "ranges %d is not within 1..%d".formatted(ranges, ChannelRange.MAX_COUNT));
    }
    if (weight < 1 || weight > Candidate.MAX_WEIGHT) {
      throw new IllegalArgumentException(
          "weight %d is not within 1..%d".formatted(weight, Candidate.MAX_WEIGHT));
    }
    if (moves < 1) {
      throw new IllegalArgumentException("%d moves in a step: allow 1 or more".formatted(moves));
    }
  }

  /** Combines the configurable settings with the fixed ones. */
  public static OwnershipSettings of(int ranges, int weight, Duration restart, Duration holdDown) {
    int moves = Math.max(1, ranges / STEPS);
    return new OwnershipSettings(
        ranges, weight, restart, holdDown, SETTLE, MERGE, FORMATION, moves, STEP);
  }
}
