package dev.weir.node;

import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigKeys;
import dev.weir.node.config.Settings;
import dev.weir.node.route.HotChannelSettings;
import java.util.List;

/** The keys {@code hot.*}: when the readers of a channel are spread over several nodes. */
final class HotChannelConfigKeys {

  static final ConfigKey<Integer> READS =
      ConfigKeys.number(
          "hot.reads-per-second",
          HotChannelSettings.DEFAULT_READS_PER_SECOND,
          1,
          10_000_000,
          "Reads of one channel that one node should get; beyond, its readers are spread.");

  static final ConfigKey<Integer> NODES =
      ConfigKeys.number(
          "hot.nodes",
          HotChannelSettings.DEFAULT_NODES,
          1,
          255,
          "How many nodes the readers of a channel are spread over at most; 1 never spreads.");

  static final List<ConfigKey<?>> OWN = List.of(READS, NODES);

  private HotChannelConfigKeys() {}

  static HotChannelSettings read(Settings settings) {
    return new HotChannelSettings(
        settings.get(READS), settings.get(NODES), HotChannelSettings.DEFAULT_LASTING);
  }
}
