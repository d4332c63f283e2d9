package dev.weir.node;

import dev.weir.node.cluster.ClusterConfig;
import dev.weir.node.cluster.ClusterConfig.Discovery;
import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigKeys;
import dev.weir.node.config.Settings;
import dev.weir.node.ownership.OwnershipConfig;
import dev.weir.node.ownership.OwnershipSettings;
import dev.weir.topology.Candidate;
import dev.weir.topology.ChannelRange;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;

/** The keys {@code cluster.*}: how the nodes of a region find each other and share its channels. */
final class ClusterConfigKeys {

  /** How nodes find each other, as a word of the configuration. */
  enum DiscoveryMethod {
    NONE,
    STATIC,
    DIRECTORY,
    DNS
  }

  private static final int MAX_MEMBERS = 1_000;

  /** The port beside it must exist, too. */
  private static final int MAX_PORT = 65_535 - ClusterConfig.WATCH_OFFSET;

  static final ConfigKey<DiscoveryMethod> DISCOVERY =
      ConfigKeys.oneOf(
          "cluster.discovery",
          DiscoveryMethod.NONE,
          DiscoveryMethod.class,
          "How the nodes of a region find each other: by cluster.members, by files in"
              + " cluster.directory, by the addresses of cluster.dns-name; none for a node alone.");

  static final ConfigKey<NodeAddress> LISTEN =
      ConfigKeys.of(
          "cluster.listen",
          "127.0.0.1:7500",
          "HOST:PORT, the port 1 to " + MAX_PORT,
          "Where the region's other nodes reach this one; the port 100 above it is used, too."
              + " Anything but loopback needs cluster.tls or insecure: true.",
          ClusterConfigKeys::listen);

  static final ConfigKey<List<NodeAddress>> MEMBERS =
      ConfigKeys.list(
          "cluster.members",
          "",
          "HOST:PORT, HOST:PORT, …; up to " + MAX_MEMBERS,
          "With discovery static: cluster.listen of the region's nodes, of all or of some.",
          NodeAddress::parse,
          addresses -> addresses.size() <= MAX_MEMBERS);

  static final ConfigKey<String> DIRECTORY =
      ConfigKeys.text(
          "cluster.directory",
          "",
          "With discovery directory: one that all of the region's nodes can write to.");

  static final ConfigKey<String> DNS_NAME =
      ConfigKeys.text(
          "cluster.dns-name",
          "",
          "With discovery dns: a name with the addresses of all nodes, such as a headless service"
              + " of Kubernetes. All listen at the same port.");

  static final ConfigKey<Duration> FAILURE_TIMEOUT =
      ConfigKeys.duration(
          "cluster.failure-timeout",
          "3s",
          "1s",
          "60s",
          "How long a node may be silent until the others suspect it.");

  static final ConfigKey<String> KEYSTORE =
      ConfigKeys.text(
          "cluster.tls.keystore",
          "",
          "A PKCS#12 file with this node's key and certificate for the cluster alone; if empty,"
              + " server.tls counts, if it has authorities. With neither, nodes do not encrypt.");

  static final ConfigKey<String> TRUSTSTORE =
      ConfigKeys.text(
          "cluster.tls.truststore",
          "",
          "A PKCS#12 file with the certificates that sign those of the region's nodes.");

  static final ConfigKey<String> PASSWORD_FILE =
      ConfigKeys.text(
          "cluster.tls.password-file",
          "",
          "A file with the password of both on its first line; secrets are never settings.");

  static final ConfigKey<Integer> RANGES =
      ConfigKeys.number(
          "cluster.ranges",
          ChannelRange.DEFAULT_COUNT,
          1,
          ChannelRange.MAX_COUNT,
          "Into how many ranges the channels are cut; the same in every node of the region.");

  static final ConfigKey<Integer> WEIGHT =
      ConfigKeys.number(
          "cluster.weight",
          1,
          1,
          Candidate.MAX_WEIGHT,
          "How many ranges this node takes in comparison with others.");

  static final ConfigKey<Duration> RESTART =
      ConfigKeys.duration(
          "cluster.restart",
          "60s",
          "0s",
          "1h",
          "How long the ranges of a node that was stopped in order are kept for it.");

  static final ConfigKey<Duration> HOLD_DOWN =
      ConfigKeys.duration(
          "cluster.hold-down",
          "10s",
          "0s",
          "10m",
          "How long a node that comes back from a crash gets no ranges.");

  static final List<ConfigKey<?>> OWN =
      List.of(
          DISCOVERY,
          LISTEN,
          MEMBERS,
          DIRECTORY,
          DNS_NAME,
          FAILURE_TIMEOUT,
          KEYSTORE,
          TRUSTSTORE,
          PASSWORD_FILE,
          RANGES,
          WEIGHT,
          RESTART,
          HOLD_DOWN);

  private ClusterConfigKeys() {}

  /**
   * The node's part in its region.
   *
   * @param security what its other doors are protected with, which will do for the cluster
   */
  static OwnershipConfig read(Settings settings, SecurityConfig security) {
    return new OwnershipConfig(
        new ClusterConfig(
            settings.get(LISTEN),
            discovery(settings),
            tls(settings).or(() -> security.clusterContext().map(ClusterConfig.Shared::new)),
            settings.get(FAILURE_TIMEOUT)),
        OwnershipSettings.of(
            settings.get(RANGES),
            settings.get(WEIGHT),
            settings.get(RESTART),
            settings.get(HOLD_DOWN)));
  }

  private static NodeAddress listen(String text) {
    NodeAddress address = NodeAddress.parse(text);
    if (address.port() < 1 || address.port() > MAX_PORT) {
      throw new IllegalArgumentException("port %d".formatted(address.port()));
    }
    return address;
  }

  private static Discovery discovery(Settings settings) {
    DiscoveryMethod method = settings.get(DISCOVERY);
    return switch (method) {
      case NONE -> {
        if (!settings.get(MEMBERS).isEmpty()) {
          settings.reject(DISCOVERY, "with cluster.members it must be static");
        }
        yield new Discovery.None();
      }
      case STATIC -> {
        if (settings.get(MEMBERS).isEmpty()) {
          settings.reject(MEMBERS, "cluster.discovery static needs the nodes' addresses");
        }
        yield new Discovery.Fixed(settings.get(MEMBERS));
      }
      case DIRECTORY -> new Discovery.Directory(Path.of(given(settings, DIRECTORY, "a directory")));
      case DNS -> new Discovery.Dns(given(settings, DNS_NAME, "a name"));
    };
  }

  private static String given(Settings settings, ConfigKey<String> key, String what) {
    String value = settings.get(key);
    if (value.isEmpty()) {
      settings.reject(key, "this cluster.discovery needs " + what);
    }
    return value;
  }

  private static Optional<ClusterConfig.Tls> tls(Settings settings) {
    String keystore = settings.get(KEYSTORE);
    if (keystore.isEmpty()) {
      return Optional.empty();
    }
    Path keys = readable(settings, KEYSTORE, keystore);
    Path trusted = readable(settings, TRUSTSTORE, settings.get(TRUSTSTORE));
    try {
      String password = Files.readAllLines(Path.of(settings.get(PASSWORD_FILE))).getFirst();
      return Optional.of(new ClusterConfig.Stores(keys, trusted, password));
    } catch (IOException | NoSuchElementException e) {
      settings.reject(PASSWORD_FILE, "name a file with the stores' password on its first line");
      return Optional.empty();
    }
  }

  private static Path readable(Settings settings, ConfigKey<String> key, String value) {
    Path path = Path.of(value);
    if (value.isEmpty() || !Files.isReadable(path)) {
      settings.reject(key, "name a PKCS#12 file that can be read");
    }
    return path;
  }
}
