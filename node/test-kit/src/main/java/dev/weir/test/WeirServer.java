package dev.weir.test;

import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.test.cassandra.CassandraServer;
import dev.weir.test.launcher.ServerExtension;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * A JUnit extension that runs one real Weir node per region.
 *
 * <pre>
 * &#64;RegisterExtension static WeirServer weir = WeirServer.regions("eu", "us");
 *
 * weir.client("us").channel(42).append(7, "hello");
 * weir.kill("us");
 * weir.client("us").channel(42).latest(50); // served by eu
 * </pre>
 *
 * <p>The regions share one store, so replication has no lag. Each server has its own data and
 * ports. Every method that needs the nodes starts them. Thread-safe.
 */
public class WeirServer extends ServerExtension {

  /**
   * Lets Weir's Spring Boot starter wrap each new server, through {@link ServiceLoader}. Not an
   * API.
   */
  public interface Decorator {
    /** Returns the server, or a proxy that delegates to it. */
    WeirServer decorate(WeirServer server);
  }

  private final ServerPlan plan;
  private final Map<String, WeirClient> clients = new HashMap<>();
  private final Set<String> killed = new HashSet<>();

  /** For each running test, the regions that were down when it began. */
  private final Map<String, Set<String>> killedBefore = new HashMap<>();

  private final CassandraServer userKeyspace = CassandraServer.create();
  private @Nullable RunningNodes nodes;

  WeirServer(ServerPlan plan) {
    this.plan = plan;
  }

  /**
   * Returns a server that keeps its messages in memory.
   *
   * @param names 1 to 8 distinct region names; each region fails over to the next
   */
  public static WeirServer regions(String... names) {
    return of(new ServerPlan(List.of(names), false, Map.of()));
  }

  /** Returns a copy that keeps its messages in the build's Cassandra, and has CQL endpoints. */
  public WeirServer withCassandra() {
    return of(plan.withCassandra());
  }

  /**
   * Returns a copy whose nodes have one more configuration key, such as {@code
   * limits.content-bytes}.
   */
  public WeirServer withSetting(String key, String value) {
    return of(plan.withSetting(key, value));
  }

  private static WeirServer of(ServerPlan plan) {
    WeirServer server = new WeirServer(plan);
    for (Decorator decorator : ServiceLoader.load(Decorator.class)) {
      server = decorator.decorate(server);
    }
    return server;
  }

  /** Starts the nodes, and blocks until they reach one another. Idempotent. */
  @Override
  public void start() {
    nodes();
  }

  private synchronized RunningNodes nodes() {
    if (nodes == null) {
      nodes = RunningNodes.start(plan);
      if (plan.hasCassandra()) {
        userKeyspace.start();
      }
    }
    return nodes;
  }

  /** Returns the regions in the order given. */
  public List<String> regionNames() {
    return plan.regions();
  }

  /** Returns the configuration of a client in this region, with failover to the others. */
  public ClientConfig clientConfig(String region) {
    plan.require(region);
    start();
    return plan.clientConfig(region);
  }

  /** Returns the region's shared client, which closes with the server. */
  public synchronized WeirClient client(String region) {
    ClientConfig config = clientConfig(region);
    return clients.computeIfAbsent(region, key -> WeirClient.connect(config));
  }

  /**
   * Returns the address of the region's CQL endpoint.
   *
   * @throws IllegalStateException without {@link #withCassandra}
   */
  public InetSocketAddress cql(String region) {
    plan.require(region);
    requireCassandra("cql()");
    start();
    return plan.cql(region);
  }

  /**
   * Returns the database behind the CQL endpoints, with an empty keyspace for the test's own
   * tables.
   *
   * @throws IllegalStateException without {@link #withCassandra}
   */
  public CassandraServer cassandra() {
    requireCassandra("cassandra()");
    return userKeyspace;
  }

  private void requireCassandra(String method) {
    if (!plan.hasCassandra()) {
      throw new IllegalStateException(
          method
              + " needs a database, but this server runs in memory;"
              + " use WeirServer.regions(...).withCassandra()");
    }
  }

  /**
   * Ends the region's node without warning its clients. The messages stay. A region that a test
   * kills is restarted after that test.
   */
  public synchronized void kill(String region) {
    plan.require(region);
    nodes().kill(region);
    killed.add(region);
  }

  /** Starts the region's node again on the same ports. Kills it first if it runs. */
  public synchronized void restart(String region) {
    kill(region);
    nodes().launch(List.of(region));
    killed.remove(region);
  }

  @Override
  public synchronized void beforeEach(ExtensionContext context) {
    super.beforeEach(context);
    killedBefore.put(context.getUniqueId(), Set.copyOf(killed));
  }

  @Override
  public synchronized void afterEach(ExtensionContext context) {
    Set<String> before = killedBefore.remove(context.getUniqueId());
    super.afterEach(context);
    for (String region : List.copyOf(killed)) {
      if (before != null && !before.contains(region)) {
        restart(region);
      }
    }
  }

  /**
   * Closes the clients, stops the nodes and discards the data. Another start uses the same ports.
   */
  @Override
  public synchronized void close() {
    RunningNodes running = nodes;
    nodes = null;
    killed.clear();
    try (userKeyspace;
        running) {
      clients.values().forEach(WeirClient::close);
      clients.clear();
    }
  }
}
