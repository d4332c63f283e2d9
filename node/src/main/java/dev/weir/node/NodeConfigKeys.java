package dev.weir.node;

import dev.weir.messages.Body;
import dev.weir.messages.MessageId;
import dev.weir.node.admission.AdmissionLimits;
import dev.weir.node.config.ConfigKey;
import dev.weir.node.config.ConfigKeys;
import dev.weir.node.logging.LogFormat;
import dev.weir.node.logging.LogLevel;
import dev.weir.node.server.ServerConfig;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** The keys of a node's configuration, but for the cluster's and the database's. */
public final class NodeConfigKeys {

  static final ConfigKey<NodeId> ID =
      ConfigKeys.of(
          "id",
          "node-1",
          "lower-case letters, digits, dots and hyphens, at most 63",
          "The node's name, unique over all regions.",
          NodeId::new);

  static final ConfigKey<Region> REGION =
      ConfigKeys.of(
          "region",
          "eu",
          "lower-case letters, digits and hyphens, at most 32",
          "The region it serves; the same word as the database's data centre makes life easy.",
          Region::new);

  static final ConfigKey<NodeAddress> LISTEN =
      ConfigKeys.of(
          "listen",
          "127.0.0.1:7400",
          "HOST:PORT",
          "Where clients connect. Anything but loopback needs server.tls, and auth.keys or"
              + " server.tls.authorities: see docs/operations/security.md.",
          NodeAddress::parse);

  static final ConfigKey<Optional<NodeAddress>> ADVERTISE =
      ConfigKeys.of(
          "advertise",
          "",
          "HOST:PORT, or nothing",
          "Where clients and other nodes reach this node, if that is not what it listens at.",
          text -> text.isEmpty() ? Optional.empty() : Optional.of(NodeAddress.parse(text)));

  static final ConfigKey<NodeAddress> ADMIN_LISTEN =
      ConfigKeys.of(
          "admin.listen",
          "127.0.0.1:7480",
          "HOST:PORT",
          "Where operators ask /livez, /readyz and /metrics. Protected as listen is, beyond"
              + " loopback too.",
          NodeAddress::parse);

  static final ConfigKey<Boolean> INSECURE =
      ConfigKeys.flag(
          "insecure",
          false,
          "Allows to listen beyond loopback without encryption or authentication: closed test"
              + " networks only. Said at every start.");

  static final ConfigKey<Integer> IDS_REGION =
      ConfigKeys.number(
          "ids.region",
          0,
          0,
          MessageId.MAX_REGION,
          "The region's number in message ids, another in each region; of its workers' numbers the"
              + " nodes take care.");

  static final ConfigKey<Integer> LIMITS_CONNECTIONS =
      ConfigKeys.number(
          "limits.connections",
          ServerConfig.DEFAULT_CONNECTIONS,
          1,
          1_000_000,
          "Connections at once.");

  static final ConfigKey<Integer> LIMITS_CONNECTION_IN_FLIGHT =
      ConfigKeys.number(
          "limits.connection-in-flight",
          ServerConfig.DEFAULT_IN_FLIGHT,
          1,
          65_536,
          "Requests in flight of one connection before it is read no further.");

  static final ConfigKey<Integer> LIMITS_IN_FLIGHT =
      ConfigKeys.number(
          "limits.in-flight",
          AdmissionLimits.DEFAULT_IN_FLIGHT,
          1,
          1_000_000,
          "Requests in flight of the whole node; more are answered OVERLOADED.");

  static final ConfigKey<Boolean> LIMITS_ADAPTIVE =
      ConfigKeys.flag(
          "limits.adaptive",
          true,
          "Gives the database less at once when that makes it faster; limits.in-flight is the most"
              + " then.");

  static final ConfigKey<Integer> LIMITS_LEAST_IN_FLIGHT =
      ConfigKeys.number(
          "limits.least-in-flight",
          AdmissionLimits.DEFAULT_LEAST_IN_FLIGHT,
          1,
          1_000_000,
          "Requests that the database is given at once however slow it is, with limits.adaptive.");

  static final ConfigKey<Integer> LIMITS_CONTENT_BYTES =
      ConfigKeys.number(
          "limits.content-bytes",
          AdmissionLimits.DEFAULT_CONTENT_BYTES,
          1,
          Body.MAX_BYTES,
          "The longest text of a message, in bytes of UTF-8.");

  static final ConfigKey<Integer> LIMITS_PAYLOAD_BYTES =
      ConfigKeys.number(
          "limits.payload-bytes",
          AdmissionLimits.DEFAULT_PAYLOAD_BYTES,
          0,
          Body.MAX_BYTES,
          "The longest payload of a message, in bytes.");

  static final ConfigKey<Duration> LIMITS_CLOCK_DRIFT =
      ConfigKeys.duration(
          "limits.clock-drift",
          "60s",
          "1s",
          "10m",
          "How far clocks may be apart: later ids and times are refused.");

  static final ConfigKey<Duration> DRAIN_TIMEOUT =
      ConfigKeys.duration(
          "drain.timeout",
          "10s",
          "0s",
          "10m",
          "How long a stopping node waits for the requests in flight.");

  static final ConfigKey<Duration> WARM_UP =
      ConfigKeys.duration(
          "warm-up",
          "2s",
          "0s",
          "1m",
          "How long a starting node reads what the database holds before it takes ranges, so that"
              + " no client waits for its JVM to load and compile.");

  static final ConfigKey<LogFormat> LOG_FORMAT =
      ConfigKeys.oneOf(
          "log.format", LogFormat.TEXT, LogFormat.class, "How a line of the log looks.");

  static final ConfigKey<LogLevel> LOG_LEVEL =
      ConfigKeys.oneOf(
          "log.level", LogLevel.INFO, LogLevel.class, "The least urgent lines logged.");

  /**
   * The node's own keys; {@link SecurityConfigKeys}, {@link ClusterConfigKeys}, {@link
   * BridgeConfigKeys}, {@link HotChannelConfigKeys}, {@link FlightConfigKeys}, {@link
   * RegionConfigKeys}, {@link FailoverConfigKeys} and {@link DatabaseConfigKeys} have the rest.
   */
  static final List<ConfigKey<?>> OWN =
      List.of(
          ID,
          REGION,
          LISTEN,
          ADVERTISE,
          ADMIN_LISTEN,
          INSECURE,
          IDS_REGION,
          LIMITS_CONNECTIONS,
          LIMITS_CONNECTION_IN_FLIGHT,
          LIMITS_IN_FLIGHT,
          LIMITS_ADAPTIVE,
          LIMITS_LEAST_IN_FLIGHT,
          LIMITS_CONTENT_BYTES,
          LIMITS_PAYLOAD_BYTES,
          LIMITS_CLOCK_DRIFT,
          DRAIN_TIMEOUT,
          WARM_UP,
          LOG_FORMAT,
          LOG_LEVEL);

  private NodeConfigKeys() {}

  /** Every key that exists, in the order in which the example shows them. */
  public static List<ConfigKey<?>> all() {
    return Stream.of(
            OWN,
            SecurityConfigKeys.OWN,
            ClusterConfigKeys.OWN,
            BridgeConfigKeys.OWN,
            HotChannelConfigKeys.OWN,
            FlightConfigKeys.OWN,
            RegionConfigKeys.OWN,
            FailoverConfigKeys.OWN,
            DatabaseConfigKeys.OWN)
        .flatMap(List::stream)
        .toList();
  }
}
