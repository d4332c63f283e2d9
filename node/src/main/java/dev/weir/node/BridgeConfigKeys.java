package dev.weir.node;

import dev.weir.messages.MessageId;
import dev.weir.node.bridge.BridgeConfig;
import dev.weir.node.bridge.BridgeConfig.RegionMembers;
import dev.weir.node.bridge.RegionDigest;
import dev.weir.node.cluster.ClusterConfig;
import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigKeys;
import dev.weir.node.config.Settings;
import dev.weir.node.server.NodeIdentity;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;

/** The keys {@code bridge.*}: how regions hear of each other. */
final class BridgeConfigKeys {

  private static final int MAX_NODES = 1_000;

  /** Stands for the port of bridge.listen until that is known. */
  private static final int OWN_PORT = 0;

  static final ConfigKey<NodeAddress> LISTEN =
      ConfigKeys.of(
          "bridge.listen",
          "127.0.0.1:7900",
          "HOST:PORT, the port 1 to " + BridgeConfig.MAX_PORT,
          "Where the bridge between regions reaches this node; the ports 100, 1000 and 1100 above"
              + " it are used, too. Anything but loopback needs cluster.tls or insecure: true.",
          BridgeConfigKeys::listen);

  static final ConfigKey<Map<Region, RegionMembers>> MEMBERS =
      ConfigKeys.of(
          "bridge.members",
          "",
          "REGION = HOST:PORT, …; REGION/NUMBER = …; up to %d regions with %d nodes each"
              .formatted(RegionDigest.MAX_REGIONS, MAX_NODES),
          "bridge.listen of all regions' nodes, this one's with them, of all or of some; none for a"
              + " region alone. dns:NAME stands for all addresses of a name, at the port of"
              + " bridge.listen. NUMBER is the region's ids.region, if it must be known before the"
              + " region was heard of.",
          BridgeConfigKeys::members);

  static final List<ConfigKey<?>> OWN = List.of(LISTEN, MEMBERS);

  private BridgeConfigKeys() {}

  /**
   * The bridge, if there is one.
   *
   * @param cluster whose certificates and failure timeout the bridge takes over
   */
  static Optional<BridgeConfig> read(
      Settings settings, NodeIdentity identity, int number, ClusterConfig cluster) {
    NodeAddress listen = settings.get(LISTEN);
    Map<Region, RegionMembers> members = new TreeMap<>();
    settings.get(MEMBERS).forEach((region, entry) -> members.put(region, at(entry, listen.port())));
    if (members.isEmpty()) {
      return Optional.empty();
    }
    if (!members.containsKey(identity.region())) {
      settings.reject(
          MEMBERS, "the node's own region %s must be one of them".formatted(identity.region()));
      return Optional.empty();
    }
    return Optional.of(
        new BridgeConfig(
            identity.region(), number, listen, members, cluster.tls(), cluster.failureTimeout()));
  }

  /** Names without a port get that of this node. */
  private static RegionMembers at(RegionMembers entry, int port) {
    return new RegionMembers(
        entry.number(),
        entry.nodes().stream()
            .map(node -> node.port() == OWN_PORT ? new NodeAddress(node.host(), port) : node)
            .toList());
  }

  private static NodeAddress listen(String text) {
    return checked(NodeAddress.parse(text));
  }

  private static NodeAddress member(String text) {
    NodeAddress address = DnsNames.parse(text, OWN_PORT);
    return address.port() == OWN_PORT && text.startsWith("dns:") ? address : checked(address);
  }

  private static NodeAddress checked(NodeAddress address) {
    if (address.port() < 1 || address.port() > BridgeConfig.MAX_PORT) {
      throw new IllegalArgumentException("port %d".formatted(address.port()));
    }
    return address;
  }

  private static Map<Region, RegionMembers> members(String text) {
    Map<Region, RegionMembers> members = new TreeMap<>();
    for (String part : text.split(";")) {
      if (part.isBlank()) {
        continue;
      }
      String[] pair = part.split("=", 2);
      String[] name = pair[0].strip().split("/", 2);
      RegionMembers entry =
          new RegionMembers(number(name), addresses(pair.length == 2 ? pair[1] : ""));
      if (members.put(new Region(name[0]), entry) != null) {
        throw new IllegalArgumentException("region %s is there twice".formatted(name[0]));
      }
    }
    if (members.size() > RegionDigest.MAX_REGIONS) {
      throw new IllegalArgumentException("%d regions".formatted(members.size()));
    }
    return Map.copyOf(members);
  }

  private static OptionalInt number(String[] name) {
    if (name.length == 1) {
      return OptionalInt.empty();
    }
    int number = Integer.parseInt(name[1].strip());
    if (number < 0 || number > MessageId.MAX_REGION) {
      throw new IllegalArgumentException("region number %d".formatted(number));
    }
    return OptionalInt.of(number);
  }

  private static List<NodeAddress> addresses(String text) {
    List<NodeAddress> addresses = new ArrayList<>();
    for (String address : text.split(",")) {
      addresses.add(member(address.strip()));
    }
    if (addresses.size() > MAX_NODES) {
      throw new IllegalArgumentException("%d nodes".formatted(addresses.size()));
    }
    return addresses;
  }
}
