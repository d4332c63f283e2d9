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

/** Refuses a node that others could reach who need not prove anything, unless it is meant so. */
final class ExposureCheck {

  private static final String OR_INSECURE = ", or insecure: true in a closed test network";

  private ExposureCheck() {}

  /** Notes each door that is open to a network. */
  static void check(Settings settings, NodeConfig config) {
    requireNodesKnown(settings, config);
    if (config.insecure()) {
      return;
    }
    if (!config.security().isProtected()) {
      String advice =
          "beyond loopback set server.tls, and auth.keys or server.tls.authorities" + OR_INSECURE;
      requireLoopback(settings, NodeConfigKeys.LISTEN, config.server().listen(), advice);
      requireLoopback(settings, NodeConfigKeys.ADMIN_LISTEN, config.adminListen(), advice);
    }
    ClusterConfig cluster = config.ownership().cluster();
    if (cluster.tls().isEmpty()) {
      String advice = "beyond loopback set cluster.tls" + OR_INSECURE;
      requireLoopback(settings, ClusterConfigKeys.LISTEN, cluster.listen(), advice);
      Optional<NodeAddress> bridge = config.bridge().map(BridgeConfig::listen);
      bridge.ifPresent(
          listen -> requireLoopback(settings, BridgeConfigKeys.LISTEN, listen, advice));
    }
  }

  /** Nodes ask each other as clients do, and prove who they are by certificates alone. */
  private static void requireNodesKnown(Settings settings, NodeConfig config) {
    boolean alone =
        config.ownership().cluster().discovery() instanceof Discovery.None
            && config.regions().isEmpty();
    if (!alone
        && config.security().tls().isPresent()
        && settings.get(SecurityConfigKeys.AUTHORITIES).isEmpty()) {
      settings.reject(
          SecurityConfigKeys.AUTHORITIES, "nodes know each other by these: name who signs theirs");
    }
  }

  private static void requireLoopback(
      Settings settings, ConfigKey<?> key, NodeAddress listen, String advice) {
    if (!isLoopback(listen)) {
      settings.reject(key, advice);
    }
  }

  private static boolean isLoopback(NodeAddress address) {
    try {
      return InetAddress.getByName(address.host()).isLoopbackAddress();
    } catch (UnknownHostException e) {
      return false;
    }
  }
}
