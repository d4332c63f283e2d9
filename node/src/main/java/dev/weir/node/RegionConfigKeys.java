package dev.weir.node;

import dev.weir.messages.MessageId;
import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigKeys;
import dev.weir.node.config.Settings;
import dev.weir.topology.Region;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The keys {@code regions.*}: which other regions there are. */
final class RegionConfigKeys {

  /** Read as text first: {@link #read} says what is wrong with it. */
  static final ConfigKey<String> PEERS =
      ConfigKeys.of(
          "regions.peers",
          "",
          RemoteRegionConfig.FORM + "; NAME/NUMBER = …, or nothing",
          "The other regions, each with its number in message ids (ids.region) and where clients"
              + " connect to some of its nodes; dns:NAME stands for all addresses of a name, at the"
              + " port of listen. The order is the order in which they stand in when"
              + " this region's database fails.",
          text -> text);

  static final List<ConfigKey<?>> OWN = List.of(PEERS);

  private RegionConfigKeys() {}

  /**
   * The other regions, in the order of failover; none if the list has a mistake, which is noted.
   *
   * @param own this node's region
   * @param number of this node's region
   * @param port where this node's clients connect
   */
  static List<RemoteRegionConfig> read(Settings settings, Region own, int number, int port) {
    List<RemoteRegionConfig> peers = new ArrayList<>();
    try {
      Arrays.stream(settings.get(PEERS).split(";"))
          .map(String::strip)
          .filter(part -> !part.isEmpty())
          .map(part -> RemoteRegionConfig.parse(part, port))
          .forEach(peers::add);
      requireDistinct(peers, own, number);
      return List.copyOf(peers);
    } catch (IllegalArgumentException e) {
      settings.reject(PEERS, e.getMessage() + "; use " + PEERS.allowed());
      return List.of();
    }
  }

  private static void requireDistinct(List<RemoteRegionConfig> peers, Region own, int number) {
    if (peers.size() > MessageId.MAX_REGION) {
      throw new IllegalArgumentException(
          "%d other regions, there can be %d".formatted(peers.size(), MessageId.MAX_REGION));
    }
    Set<Region> names = new HashSet<>();
    Set<Integer> numbers = new HashSet<>();
    for (RemoteRegionConfig peer : peers) {
      if (peer.region().equals(own)) {
        throw new IllegalArgumentException(own + " is this node's own region: name the others");
      }
      if (peer.number() == number) {
        throw new IllegalArgumentException(
            "%s has the number %d, which is this region's own (ids.region)"
                .formatted(peer.region(), number));
      }
      if (!names.add(peer.region())) {
        throw new IllegalArgumentException(peer.region() + " is named twice");
      }
      if (!numbers.add(peer.number())) {
        throw new IllegalArgumentException(
            "number %d is given twice, the second time to %s"
                .formatted(peer.number(), peer.region()));
      }
    }
  }
}
