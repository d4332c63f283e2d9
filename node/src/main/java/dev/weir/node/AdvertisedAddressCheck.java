package dev.weir.node;

import dev.weir.node.bridge.BridgeConfig;
import dev.weir.node.cluster.ClusterConfig;
import dev.weir.node.cluster.ClusterConfig.Discovery;
import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.Settings;
import dev.weir.topology.NodeAddress;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.Optional;

/**
 * Refuses addresses that a node tells others and that lead nowhere: who is told 0.0.0.0 connects to
 * itself.
 */
final class AdvertisedAddressCheck {

  private static final String ADVICE =
      "others are told this address and would reach themselves: name the one where they reach this"
          + " node";

  private AdvertisedAddressCheck() {}

  /** Notes each such address. */
  static void check(Settings settings, NodeConfig config) {
    config
        .advertise()
        .ifPresent(told -> refuseAny(settings, NodeConfigKeys.ADVERTISE, told, ADVICE));
    ClusterConfig cluster = config.ownership().cluster();
    boolean clustered = !(cluster.discovery() instanceof Discovery.None);
    if (clustered) {
      refuseAny(settings, ClusterConfigKeys.LISTEN, cluster.listen(), ADVICE);
    }
    Optional<NodeAddress> bridge = config.bridge().map(BridgeConfig::listen);
    bridge.ifPresent(listen -> refuseAny(settings, BridgeConfigKeys.LISTEN, listen, ADVICE));
    boolean alone = !clustered && bridge.isEmpty() && config.regions().isEmpty();
    if (!alone && config.advertise().isEmpty()) {
      refuseAny(
          settings, NodeConfigKeys.LISTEN, config.server().listen(), ADVICE + ", in advertise");
    }
  }

  private static void refuseAny(
      Settings settings, ConfigKey<?> key, NodeAddress address, String advice) {
    if (isAny(address)) {
      settings.reject(key, advice);
    }
  }

  private static boolean isAny(NodeAddress address) {
    try {
      return InetAddress.getByName(address.host()).isAnyLocalAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
