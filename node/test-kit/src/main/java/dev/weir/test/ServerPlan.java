package dev.weir.test;

import dev.weir.client.ClientConfig;
import dev.weir.messages.MessageId;
import dev.weir.test.cassandra.CassandraServer;
import dev.weir.test.launcher.ReservedPort;
import dev.weir.topology.Region;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;

/**
 * A server's regions, their ports, and the configuration of their nodes and clients. Thread-safe.
 */
final class ServerPlan {
  private static final int MAX_REGIONS = MessageId.MAX_REGION + 1;

  /** A busy build machine must not look like a failing or overloaded database. */
  private static final Map<String, String> DEFAULTS =
      Map.of(
          "warm-up", "0s",
          "drain.timeout", "0s",
          "limits.adaptive", "false",
          "database.request-timeout", "30s",
          "failover.slow-call", "30s",
          "failover.silence", "30s",
          "failover.local-limit", "30s",
          "failover.remote-limit", "30s");

  /** Keys that connect the nodes to their clients, their peers and their store. */
  private static final Set<String> RESERVED =
      Set.of(
          "id",
          "region",
          "ids.region",
          "listen",
          "admin.listen",
          "cql.listen",
          "regions.peers",
          "database.contact-points",
          "database.local-datacenter",
          "database.keyspace");

  private static final Duration TIMEOUT = Duration.ofSeconds(20);

  /** Patient with a slow node, and quick to find a restarted one. */
  private static final ClientConfig.Connecting CONNECTING =
      new ClientConfig.Connecting(
          TIMEOUT,
          TIMEOUT,
          /* minBackoff= */ Duration.ofMillis(20),
          /* maxBackoff= */ Duration.ofMillis(200),
          ClientConfig.Connecting.DEFAULT.pingInterval(),
          /* suspectAfter= */ Duration.ofSeconds(10));

  private final List<String> regions;
  private final boolean hasCassandra;
  private final Map<String, String> settings;

  /**
   * Reserved for as long as the plan is reachable, because a cached client outlives a test class.
   */
  private final Map<String, ReservedPort> ports = new ConcurrentHashMap<>();

  ServerPlan(List<String> regions, boolean hasCassandra, Map<String, String> settings) {
    long distinct = regions.stream().map(Region::new).distinct().count();
    if (distinct == 0 || distinct > MAX_REGIONS || distinct < regions.size()) {
      throw new IllegalArgumentException(
          "a server has 1 to %d distinct regions; got %s".formatted(MAX_REGIONS, regions));
    }
    this.regions = regions;
    this.hasCassandra = hasCassandra;
    this.settings = Map.copyOf(settings);
  }

  ServerPlan withCassandra() {
    return new ServerPlan(regions, true, settings);
  }

  ServerPlan withSetting(String key, String value) {
    if (RESERVED.contains(key)) {
      throw new IllegalArgumentException(
          "the server chooses '%s' itself; remove this setting".formatted(key));
    }
    Map<String, String> more = new HashMap<>(settings);
    more.put(key, value);
    return new ServerPlan(regions, hasCassandra, more);
  }

  List<String> regions() {
    return regions;
  }

  boolean hasCassandra() {
    return hasCassandra;
  }

  void require(String region) {
    if (!regions.contains(region)) {
      throw new IllegalArgumentException(
          "no region '%s'; this server has %s".formatted(region, regions));
    }
  }

  ClientConfig clientConfig(String region) {
    ClientConfig config =
        ClientConfig.of(listen(region)).withTimeout(TIMEOUT).withConnecting(CONNECTING);
    for (String other : after(region)) {
      config = config.withRegion(other, listen(other));
    }
    return config;
  }

  InetSocketAddress cql(String region) {
    return ReservedPort.socketAddress(cqlPort(region).number());
  }

  /** Returns a node's configuration. Starts the database if the plan has one. */
  Map<String, String> nodeSettings(String region, CassandraServer database) {
    Map<String, String> all = new HashMap<>(DEFAULTS);
    all.putAll(settings);
    all.put("id", region + "-1");
    all.put("region", region);
    all.put("ids.region", Integer.toString(regions.indexOf(region)));
    all.put("listen", listen(region));
    all.put("admin.listen", ReservedPort.HOST + ":0");
    all.put(
        "regions.peers",
        after(region).stream()
            .map(other -> other + "/" + regions.indexOf(other) + " = " + listen(other))
            .collect(Collectors.joining("; ")));
    if (hasCassandra) {
      all.put("cql.listen", cqlPort(region).address());
      all.put(
          "database.contact-points", ReservedPort.HOST + ":" + database.contactPoint().getPort());
      all.put("database.local-datacenter", database.localDatacenter());
      all.put("database.keyspace", database.keyspace());
    }
    return all;
  }

  /** Returns the other regions in failover order. */
  private List<String> after(String region) {
    List<String> order = new ArrayList<>(regions);
    Collections.rotate(order, -regions.indexOf(region));
    return order.subList(1, order.size());
  }

  private String listen(String region) {
    return ports.computeIfAbsent(region, key -> new ReservedPort()).address();
  }

  private ReservedPort cqlPort(String region) {
    return ports.computeIfAbsent(region + "/cql", key -> new ReservedPort());
  }
}
