package dev.weir.chaos.copy;

import static dev.weir.chaos.copy.Sessions.connected;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.node.embedded.CassandraInstallation;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import dev.weir.node.embedded.EmbeddedCassandra;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** The processes of a migration: two databases, and two nodes with CQL endpoints on the first. */
final class TwoDatabases implements AutoCloseable {

  static final String SOURCE_DATA_CENTER = "eu";
  static final String TARGET_DATA_CENTER = "new";

  private static final int PROCESS_SLOT = (int) (ProcessHandle.current().pid() % 200);
  private static final String NETWORK = "127.29." + PROCESS_SLOT + ".";
  private static final int BASE_PORT = 25_000 + PROCESS_SLOT % 20 * 4;
  private static final int ENDPOINT_PORT = 9_142;
  private static final CassandraMember TARGET =
      new CassandraMember("target", NETWORK + 102, TARGET_DATA_CENTER, "r1");
  private static final RegionPlan REGION =
      new RegionPlan(new Region(SOURCE_DATA_CENTER), 0, NETWORK + 101, List.of(node(1), node(2)));

  private static final NodePlan NODE_ON_TARGET = node(3);

  private final Deque<Runnable> closers = new ArrayDeque<>();
  private final EmbeddedCassandra targetDatabase;
  private final LocalCluster cluster;
  private final CqlSession source;
  private final CqlSession target;
  private final CqlSession application;

  /** Blocks until all processes are ready. */
  TwoDatabases(ClusterTuning tuning, Path directory) {
    try {
      var spec = new DatabaseSpec("new", List.of(TARGET), directory, tuning.database());
      targetDatabase = EmbeddedCassandra.launch(spec, CassandraInstallation.located());
      closers.push(this::killTarget);
      cluster = LocalCluster.start(List.of(REGION), tuning, directory, _ -> {});
      closers.push(cluster::close);
      // The data is discarded, and a graceful stop takes seconds.
      closers.push(() -> cluster.faults().killRegion(REGION));
      targetDatabase.awaitReady();
      source = connect(REGION.databaseAddress(), CassandraMember.CQL_PORT, SOURCE_DATA_CENTER);
      target = connect(TARGET.address(), CassandraMember.CQL_PORT, TARGET_DATA_CENTER);
      application = connect(NETWORK + 1, ENDPOINT_PORT, SOURCE_DATA_CENTER);
    } catch (RuntimeException e) {
      close();
      throw e;
    }
  }

  private static NodePlan node(int number) {
    return NodePlan.local("eu-" + number, BASE_PORT + number)
        .withCql(new NodeAddress(NETWORK + number, ENDPOINT_PORT));
  }

  private CqlSession connect(String host, int port, String dataCenter) {
    CqlSession session = Sessions.to(host, port, dataCenter).build();
    closers.push(session::close);
    return session;
  }

  /** Returns a session that goes past Weir. */
  CqlSession source() {
    return source;
  }

  CqlSession target() {
    return target;
  }

  /** Returns a session that goes through the endpoints. */
  CqlSession application() {
    return application;
  }

  String targetAddress() {
    return TARGET.address() + ":" + TARGET.cqlPort();
  }

  String sourceAddress() {
    return REGION.databaseAddress() + ":" + CassandraMember.CQL_PORT;
  }

  /** Starts a third node in front of the target, and returns a session through its endpoint. */
  CqlSession serveTarget() {
    RegionPlan region =
        new RegionPlan(new Region(TARGET_DATA_CENTER), 0, TARGET.address(), List.of(NODE_ON_TARGET))
            .with(Map.of("database.create-replication", TARGET_DATA_CENTER + "=1"));
    cluster.start(region, NODE_ON_TARGET);
    return connect(NETWORK + 3, ENDPOINT_PORT, TARGET_DATA_CENTER);
  }

  String adminAddressOnTarget() {
    return NODE_ON_TARGET.admin().toString();
  }

  /** Returns the value of {@code --admin} that names both nodes. */
  String adminAddresses() {
    return REGION.nodes().stream()
        .map(node -> node.admin().toString())
        .collect(Collectors.joining(","));
  }

  /** Kills a node, counting from 0. */
  void killNode(int index) {
    cluster.faults().kill(REGION.nodes().get(index).id());
  }

  void killSource() {
    cluster.faults().killDatabase(REGION);
  }

  void killTarget() {
    if (targetDatabase.isRunning(TARGET.name())) {
      targetDatabase.kill(TARGET.name());
    }
  }

  void freezeTarget() {
    var _ = cluster.faults().freeze(targetDatabase.pid(TARGET.name()));
  }

  /** Resumes or starts every process, and blocks until the sessions have reconnected. */
  void restore() {
    cluster.faults().restoreAll();
    if (!targetDatabase.isRunning(TARGET.name())) {
      targetDatabase.restart(TARGET.name());
    }
    await("the drivers reconnect")
        .atMost(Duration.ofMinutes(2))
        .until(
            () -> connected(source) == 1 && connected(target) == 1 && connected(application) == 2);
  }

  @Override
  public void close() {
    closers.forEach(Runnable::run);
  }
}
