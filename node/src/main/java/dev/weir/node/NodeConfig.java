package dev.weir.node;

import dev.weir.messages.Body;
import dev.weir.node.admission.AdmissionLimits;
import dev.weir.node.bridge.BridgeConfig;
import dev.weir.node.coalesce.FlightSettings;
import dev.weir.node.config.ConfigException;
import dev.weir.node.config.ConfigFile;
import dev.weir.node.config.Settings;
import dev.weir.node.failover.FailoverSettings;
import dev.weir.node.logging.LogFormat;
import dev.weir.node.logging.LogLevel;
import dev.weir.node.ownership.OwnershipConfig;
import dev.weir.node.route.HotChannelSettings;
import dev.weir.node.server.NodeIdentity;
import dev.weir.node.server.ServerConfig;
import dev.weir.node.store.ReadLimits;
import dev.weir.node.store.StoreConnection;
import dev.weir.node.store.StoreSettings;
import dev.weir.node.store.WriteLimits;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.NoSuchElementException;
import java.util.Optional;

/**
 * Everything that an operator may decide about a node, checked.
 *
 * @param workerRegion the region's number in message ids
 * @param advertise where others reach the node, if that is not where it listens
 * @param ownership the node's part in its region
 * @param bridge the node's part in what regions know of each other; empty without other regions
 * @param hot when the readers of a channel are spread
 * @param flights how far reads that are under way are shared
 * @param failover when this region is left, and how far others stand in
 * @param regions the other regions, in the order in which they stand in
 * @param databaseWait how long a starting node waits for the database
 * @param drainTimeout how long a stopping node waits for the requests in flight
 * @param warmUp how long a starting node reads before it takes ranges
 * @param insecure whether the node may listen beyond loopback without protection
 * @param security how the node and others prove who they are
 */
public record NodeConfig(
    NodeIdentity identity,
    int workerRegion,
    ServerConfig server,
    Optional<NodeAddress> advertise,
    NodeAddress adminListen,
    AdmissionLimits limits,
    StoreSettings store,
    OwnershipConfig ownership,
    Optional<BridgeConfig> bridge,
    HotChannelSettings hot,
    FlightSettings flights,
    FailoverSettings failover,
    List<RemoteRegionConfig> regions,
    Duration databaseWait,
    Duration drainTimeout,
    Duration warmUp,
    boolean insecure,
    SecurityConfig security,
    LogFormat logFormat,
    LogLevel logLevel) {

  /**
   * Reads the configuration from a file, the environment and flags.
   *
   * @throws ConfigException with all mistakes
   */
  public static NodeConfig read(
      Optional<ConfigFile> file, Map<String, String> environment, Map<String, String> flags) {
    Settings settings = Settings.of(NodeConfigKeys.all(), file, environment, flags);
    NodeIdentity identity =
        new NodeIdentity(settings.get(NodeConfigKeys.ID), settings.get(NodeConfigKeys.REGION));
    ServerConfig server = server(settings);
    int region = settings.get(NodeConfigKeys.IDS_REGION);
    AdmissionLimits limits = limits(settings);
    StoreSettings store = store(settings, identity);
    SecurityConfig security = SecurityConfigKeys.read(settings);
    OwnershipConfig ownership = ClusterConfigKeys.read(settings, security);
    NodeConfig config =
        new NodeConfig(
            identity,
            region,
            server,
            settings.get(NodeConfigKeys.ADVERTISE),
            settings.get(NodeConfigKeys.ADMIN_LISTEN),
            limits,
            store,
            ownership,
            BridgeConfigKeys.read(settings, identity, region, ownership.cluster()),
            HotChannelConfigKeys.read(settings),
            FlightConfigKeys.read(settings),
            FailoverConfigKeys.read(settings),
            RegionConfigKeys.read(settings, identity.region(), region, server.listen().port()),
            settings.get(DatabaseConfigKeys.WAIT),
            settings.get(NodeConfigKeys.DRAIN_TIMEOUT),
            settings.get(NodeConfigKeys.WARM_UP),
            settings.get(NodeConfigKeys.INSECURE),
            security,
            settings.get(NodeConfigKeys.LOG_FORMAT),
            settings.get(NodeConfigKeys.LOG_LEVEL));
    ExposureCheck.check(settings, config);
    AdvertisedAddressCheck.check(settings, config);
    PortCollisionCheck.check(settings, config);
    settings.check();
    return config;
  }

  /** Whether clients and operators must speak TLS. */
  public boolean isEncrypted() {
    return security.tls().isPresent();
  }

  /** Whether everything is encrypted, and whoever comes must prove who he is. */
  public boolean isProtected() {
    return security.isProtected();
  }

  private static ServerConfig server(Settings settings) {
    ServerConfig defaults = ServerConfig.at(settings.get(NodeConfigKeys.LISTEN));
    return new ServerConfig(
        defaults.listen(),
        settings.get(NodeConfigKeys.LIMITS_CONNECTIONS),
        settings.get(NodeConfigKeys.LIMITS_CONNECTION_IN_FLIGHT),
        defaults.helloTimeout(),
        defaults.frameTimeout(),
        defaults.idleTimeout(),
        defaults.unwritableTimeout());
  }

  private static AdmissionLimits limits(Settings settings) {
    int content = settings.get(NodeConfigKeys.LIMITS_CONTENT_BYTES);
    int payload = settings.get(NodeConfigKeys.LIMITS_PAYLOAD_BYTES);
    if (content + payload > Body.MAX_BYTES) {
      settings.reject(
          NodeConfigKeys.LIMITS_CONTENT_BYTES,
          "with limits.payload-bytes %d it must not exceed %d".formatted(payload, Body.MAX_BYTES));
      return AdmissionLimits.DEFAULT;
    }
    int most = settings.get(NodeConfigKeys.LIMITS_IN_FLIGHT);
    boolean adaptive = settings.get(NodeConfigKeys.LIMITS_ADAPTIVE);
    int least = settings.get(NodeConfigKeys.LIMITS_LEAST_IN_FLIGHT);
    if (adaptive && least > most) {
      settings.reject(
          NodeConfigKeys.LIMITS_LEAST_IN_FLIGHT,
          "with limits.in-flight %d it must not exceed %d".formatted(most, most));
      return AdmissionLimits.DEFAULT;
    }
    return new AdmissionLimits(most, adaptive, Math.min(least, most), content, payload);
  }

  private static StoreSettings store(Settings settings, NodeIdentity identity) {
    String datacenter = settings.get(DatabaseConfigKeys.LOCAL_DATACENTER);
    Duration timeout = settings.get(DatabaseConfigKeys.REQUEST_TIMEOUT);
    Duration drift = settings.get(NodeConfigKeys.LIMITS_CLOCK_DRIFT);
    if (drift.compareTo(timeout) <= 0) {
      settings.reject(
          NodeConfigKeys.LIMITS_CLOCK_DRIFT,
          "it must be longer than database.request-timeout, %d ms".formatted(timeout.toMillis()));
      drift = StoreSettings.DEFAULT_CLOCK_DRIFT;
    }
    return new StoreSettings(
        new StoreConnection(
            settings.get(DatabaseConfigKeys.CONTACT_POINTS),
            datacenter.isEmpty() ? identity.region().name() : datacenter,
            settings.get(DatabaseConfigKeys.KEYSPACE),
            settings.get(DatabaseConfigKeys.CREATE_REPLICATION),
            timeout,
            login(settings),
            DatabaseConfigKeys.tls(settings)),
        new ReadLimits(
            settings.get(DatabaseConfigKeys.MAX_BUCKET_READS),
            settings.get(DatabaseConfigKeys.READ_CONCURRENCY),
            settings.get(DatabaseConfigKeys.ROW_BUDGET),
            settings.get(DatabaseConfigKeys.FETCH_ROWS),
            settings.get(DatabaseConfigKeys.SCRUBS)),
        new WriteLimits(
            settings.get(DatabaseConfigKeys.BATCH_ROWS),
            settings.get(DatabaseConfigKeys.BATCH_BYTES),
            settings.get(DatabaseConfigKeys.WRITE_CONCURRENCY),
            settings.get(DatabaseConfigKeys.BULK_BUCKETS),
            settings.get(DatabaseConfigKeys.KNOWN_BUCKETS)),
        drift,
        settings.get(DatabaseConfigKeys.SCRUB_AFTER),
        settings.get(DatabaseConfigKeys.DURABILITY));
  }

  private static Optional<StoreConnection.Login> login(Settings settings) {
    String username = settings.get(DatabaseConfigKeys.USERNAME);
    if (username.isEmpty()) {
      return Optional.empty();
    }
    String file = settings.get(DatabaseConfigKeys.PASSWORD_FILE);
    try {
      String password = Files.readAllLines(Path.of(file)).getFirst();
      return Optional.of(new StoreConnection.Login(username, password));
    } catch (IOException | NoSuchElementException e) {
      settings.reject(
          DatabaseConfigKeys.PASSWORD_FILE,
          "name a file with the password of %s on its first line".formatted(username));
      return Optional.empty();
    }
  }
}
