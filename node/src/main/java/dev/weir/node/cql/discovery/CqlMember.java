package dev.weir.node.cql.discovery;

import dev.weir.topology.NodeId;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;

/** A Weir node with a CQL endpoint. */
public record CqlMember(NodeId id, InetSocketAddress address, State state) {
  /** Some drivers need time quadratic in the number of tokens. */
  private static final int RING_TOKENS = 256;

  private static final int MAX_NODE_TOKENS = 16;

  /** What the region knows of a node. */
  public enum State {
    SERVING,
    /** Missing from the cluster view. Drivers keep the node, because they may still reach it. */
    ABSENT,
    /** Draining or stopping. */
    LEAVING
  }

  /** Survives restarts and address changes. */
  UUID hostId() {
    return UUID.nameUUIDFromBytes(("weir:" + id.name()).getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Cuts the Murmur3 ring evenly. Drivers mix rows that they read at different times, and reject a
   * token with two owners. So each node shifts its tokens by its own tiny offset.
   */
  List<Long> tokens(int index, int nodes) {
    int perNode = Math.clamp(RING_TOKENS / nodes, 1, MAX_NODE_TOKENS);
    long step = Long.divideUnsigned(-1, (long) perNode * nodes);
    long offset = hostId().getMostSignificantBits() >>> Integer.SIZE;
    return LongStream.range(0, perNode)
        .mapToObj(round -> Long.MIN_VALUE + (round * nodes + index + 1) * step - offset)
        .toList();
  }
}
