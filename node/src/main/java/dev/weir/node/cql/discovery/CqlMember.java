package dev.weir.node.cql.discovery;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.UUID;
import java.util.stream.LongStream;

/**
 * A node that drivers see: a Weir node with a CQL endpoint, or a placeholder.
 *
 * @param name a Weir node's id
 */
public record CqlMember(String name, String datacenter, InetSocketAddress address, State state) {
  /** The rack that drivers see. */
  static final String RACK = "weir";

  private static final int NAME_BASED_VERSION = 3;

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

  /**
   * Stands for a database node in a data centre without an endpoint. Its address is interface-local
   * IPv6 multicast, from the range for examples. A connection to it fails before any packet is
   * sent, whereas a loopback address could reach a database on the driver's host.
   */
  static CqlMember placeholder(String datacenter, int index, int port) {
    String name = datacenter + "/" + index;
    int hash = hostId(name).hashCode();
    InetAddress address =
        InetAddress.ofLiteral("ff01::db8:%x:%x".formatted(hash >>> Short.SIZE, hash & 0xffff));
    return new CqlMember(name, datacenter, new InetSocketAddress(address, port), State.ABSENT);
  }

  /** Whether a node that a driver lists is one of Weir's. A database draws its ids at random. */
  public static boolean isMember(UUID hostId, String rack) {
    return rack.equals(RACK) && hostId.version() == NAME_BASED_VERSION;
  }

  InetAddress ip() {
    return address.getAddress();
  }

  /** Survives restarts and address changes. */
  UUID hostId() {
    return hostId(name);
  }

  private static UUID hostId(String name) {
    return UUID.nameUUIDFromBytes(("weir:" + name).getBytes(StandardCharsets.UTF_8));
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
