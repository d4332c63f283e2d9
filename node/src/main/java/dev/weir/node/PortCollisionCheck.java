package dev.weir.node;

import dev.weir.node.bridge.BridgeConfig;
import dev.weir.node.cluster.ClusterConfig;
import dev.weir.node.cluster.ClusterConfig.Discovery;
import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.Settings;
import dev.weir.topology.NodeAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.List;

/** Refuses settings by which a node needs one port twice: some settings take several. */
final class PortCollisionCheck {

  private static final int WATCH = ClusterConfig.WATCH_OFFSET;
  private static final int RELAY = BridgeConfig.RELAY_OFFSET;

  /** A port that a setting takes. */
  private record Taken(ConfigKey<?> key, String host, int port) {

    boolean collidesWith(Taken other) {
      return port == other.port && port != 0 && isSameMachineAddress(host, other.host);
    }
  }

  private PortCollisionCheck() {}

  /** Notes each setting that takes a port of one before it. */
  static void check(Settings settings, NodeConfig config) {
    List<Taken> taken = new ArrayList<>();
    add(settings, taken, NodeConfigKeys.LISTEN, config.server().listen(), 0);
    add(settings, taken, NodeConfigKeys.ADMIN_LISTEN, config.adminListen(), 0);
    ClusterConfig cluster = config.ownership().cluster();
    if (!(cluster.discovery() instanceof Discovery.None)) {
      add(settings, taken, ClusterConfigKeys.LISTEN, cluster.listen(), 0, WATCH);
    }
    config
        .bridge()
        .ifPresent(bridge ->
            add(
                settings,
                taken,
                BridgeConfigKeys.LISTEN,
                bridge.listen(),
                0,
                WATCH,
                RELAY,
                RELAY + WATCH));
  }

  private static void add(
      Settings settings, List<Taken> taken, ConfigKey<?> key, NodeAddress listen, int... offsets) {
    List<Taken> own = new ArrayList<>();
    for (int offset : offsets) {
      Taken port = new Taken(key, listen.host(), listen.port() + offset);
      own.add(port);
      taken.stream()
          .filter(port::collidesWith)
          .findFirst()
          .ifPresent(other ->
              settings.reject(
                  key,
                  "it takes port %d, as %s does: choose another one"
                      .formatted(port.port(), other.key().name())));
    }
    taken.addAll(own);
  }

  private static boolean isSameMachineAddress(String one, String other) {
    try {
      InetAddress first = InetAddress.getByName(one);
      InetAddress second = InetAddress.getByName(other);
      return first.equals(second) || first.isAnyLocalAddress() || second.isAnyLocalAddress();
    } catch (UnknownHostException e) {
      return one.equals(other);
    }
  }
}
