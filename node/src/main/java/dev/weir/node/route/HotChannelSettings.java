package dev.weir.node.route;

import java.time.Duration;

/**
 * When the readers of a hot channel are advised to spread over several nodes.
 *
 * @param readsPerSecond target rate per channel and node, 1 or more
 * @param nodes maximum nodes per channel, 1 to 255; 1 disables spreading
 * @param lasting how long readers follow the advice before they return to the owner
 */
public record HotChannelSettings(int readsPerSecond, int nodes, Duration lasting) {

  public static final int DEFAULT_READS_PER_SECOND = 2_000;
  public static final int DEFAULT_NODES = 8;
  public static final Duration DEFAULT_LASTING = Duration.ofSeconds(10);

  public HotChannelSettings {
    if (readsPerSecond < 1 || nodes < 1 || nodes > 255) {
      throw new IllegalArgumentException(
          "%d reads a second over %d nodes: 1 or more, over 1 to 255"
              .formatted(readsPerSecond, nodes));
    }
  }
}
