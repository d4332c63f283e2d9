package dev.weir.node.bridge;

import dev.weir.node.cluster.ClusterConfig;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

/**
 * Configures the bridge between regions. The bridge uses four ports. Peers connect to {@code
 * listen}. Remote site masters connect {@value #RELAY_OFFSET} ports above it. Failure detection
 * uses the port 100 above each of these.
 *
 * @param localRegion this node's region; one of {@code regions}
 * @param number the local region's number in message ids
 * @param listen this node's address, as listed in {@code regions}
 * @param regions all regions, including the local one
 * @param tls mutual TLS; empty is for closed networks only
 * @param failureTimeout the silence after which a peer is suspected
 */
public record BridgeConfig(
    Region localRegion,
    int number,
    NodeAddress listen,
    Map<Region, RegionMembers> regions,
    Optional<ClusterConfig.Tls> tls,
    Duration failureTimeout) {

  /** The offset from {@code listen} to the port for remote site masters. */
  public static final int RELAY_OFFSET = 1_000;

  /** The highest {@code listen} port that leaves room for the other three. */
  public static final int MAX_PORT = 65_535 - RELAY_OFFSET - ClusterConfig.WATCH_OFFSET;

  /**
   * The silence after which JGroups suspects a remote site master. Allows for intercontinental
   * links.
   */
  private static final Duration RELAY_TIMEOUT = Duration.ofSeconds(6);

  /**
   * One region on the bridge.
   *
   * @param number its number in message ids, if configured
   * @param nodes the bridge addresses of some or all of its nodes
   */
  public record RegionMembers(OptionalInt number, List<NodeAddress> nodes) {

    public RegionMembers {
      nodes = List.copyOf(nodes);
    }
  }

  public BridgeConfig {
    regions = Map.copyOf(regions);
    if (!regions.containsKey(localRegion)) {
      throw new IllegalArgumentException(
          "the node's own region %s is not one of %s".formatted(localRegion, regions.keySet()));
    }
  }

  /** The cluster of this region's nodes. */
  ClusterConfig regional() {
    return new ClusterConfig(
        listen, new ClusterConfig.Discovery.Fixed(nodes(localRegion)), tls, failureTimeout);
  }

  /** The cluster of all regions' site masters. */
  ClusterConfig relay() {
    List<NodeAddress> all =
        regions.keySet().stream().flatMap(region -> nodes(region).stream()).toList();
    return new ClusterConfig(
        above(listen),
        new ClusterConfig.Discovery.Fixed(all.stream().map(BridgeConfig::above).toList()),
        tls,
        RELAY_TIMEOUT);
  }

  private List<NodeAddress> nodes(Region region) {
    RegionMembers entry = regions.get(region);
    return entry == null ? List.of() : entry.nodes();
  }

  private static NodeAddress above(NodeAddress address) {
    return new NodeAddress(address.host(), address.port() + RELAY_OFFSET);
  }

  /** Returns the four ports that the node binds. */
  List<Integer> ports() {
    int port = listen.port();
    int watch = ClusterConfig.WATCH_OFFSET;
    return List.of(port, port + watch, port + RELAY_OFFSET, port + RELAY_OFFSET + watch);
  }
}
