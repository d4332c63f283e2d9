package dev.weir.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.cluster.AdminHttpClient;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.cluster.TestPlans;
import dev.weir.chaos.workload.cql.CqlApplication;
import dev.weir.node.TestAddresses;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.server.admin.DecisionView;
import dev.weir.node.server.admin.RegionsView;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The regions eu and us with {@code cql.failover: auto} and without hints, where eu's database can
 * stop and start. They are the embedded ones, unless {@code weir.outage.*} names others, which must
 * have no logins. Drop their keyspace {@code weir_test_shapes} after each run:
 *
 * <pre>
 * mvn verify -Plong -pl node/driver-tests -am -Dit.test=WayBackIT -Dtest=none \
 *   -Dsurefire.failIfNoSpecifiedTests=false -Dfailsafe.failIfNoSpecifiedTests=false \
 *   -Dweir.outage.endpoint=10.0.1.11:9142 -Dweir.outage.admin=10.0.1.11:7480 \
 *   -Dweir.outage.eu=10.0.1.21:9042 -Dweir.outage.us=10.0.2.21:9042 -Dweir.outage.replicas=3 \
 *   -Dweir.outage.stop=./stop-eu -Dweir.outage.start=./start-eu -Dweir.outage.seeds=10
 * </pre>
 *
 * <p>{@code stop} and {@code start} are shell commands, which run in this module's directory.
 *
 * @param endpoint the CQL address of a Weir node of eu, as {@code admin} is its admin address
 * @param databases a database node of each region
 */
record OutageTestbed(
    NodeAddress endpoint, NodeAddress admin, Map<String, NodeAddress> databases, Control control)
    implements AutoCloseable {

  static final int REPLICAS = Integer.getInteger("weir.outage.replicas", 1);

  /** Lets a catch-up of many seeds end on a slow database. */
  private static final Duration LIMIT = Duration.ofMinutes(15);

  /** Stops and starts eu's database. */
  interface Control {
    void stop() throws Exception;

    void start() throws Exception;

    default void close() {}
  }

  static OutageTestbed open(Path directory) {
    return System.getProperty("weir.outage.endpoint") == null ? embedded(directory) : given();
  }

  private static OutageTestbed given() {
    return new OutageTestbed(
        address("endpoint"),
        address("admin"),
        Map.of("eu", address("eu"), "us", address("us")),
        new Commands(property("stop"), property("start")));
  }

  private static NodeAddress address(String name) {
    return NodeAddress.parse(property(name));
  }

  private static String property(String name) {
    String key = "weir.outage." + name;
    return Objects.requireNonNull(System.getProperty(key), "set -D" + key);
  }

  private record Commands(String toStop, String toStart) implements Control {
    @Override
    public void stop() throws Exception {
      run(toStop);
    }

    @Override
    public void start() throws Exception {
      run(toStart);
    }

    private static void run(String command) throws Exception {
      Process shell = new ProcessBuilder("/bin/sh", "-c", command).start();
      assertThat(shell.waitFor()).as(command).isZero();
    }
  }

  private static OutageTestbed embedded(Path directory) {
    var regions = new FailoverRegions(List.of(plan("eu", 0), plan("us", 1)), "auto", directory);
    return new OutageTestbed(
        regions.eu.endpoints().getFirst(),
        regions.eu.nodes().getFirst().admin(),
        Map.of("eu", databaseOf(regions.eu), "us", databaseOf(regions.us)),
        new Embedded(regions));
  }

  private static RegionPlan plan(String name, int number) {
    return new RegionPlan(
        new Region(name),
        number,
        Stream.generate(TestAddresses::host).limit(REPLICAS).toList(),
        Optional.empty(),
        List.of(TestPlans.nodeWithEndpoint(name + "-1")),
        Map.of());
  }

  private static NodeAddress databaseOf(RegionPlan region) {
    return new NodeAddress(region.databaseAddress(), CassandraMember.CQL_PORT);
  }

  private record Embedded(FailoverRegions regions) implements Control {
    @Override
    public void stop() {
      regions.cluster.faults().killDatabase(regions.eu);
    }

    @Override
    public void start() {
      regions.cluster.startDatabase(regions.eu);
    }

    @Override
    public void close() {
      regions.close();
    }
  }

  CqlApplication connect() {
    return CqlApplication.connect(List.of(endpoint), "eu");
  }

  CqlApplication connectDirectly(String region) {
    return CqlApplication.connect(List.of(Objects.requireNonNull(databases.get(region))), region);
  }

  void failOver() throws Exception {
    control.stop();
    awaitMode("away");
  }

  void comeHome() throws Exception {
    control.start();
    awaitMode("home");
  }

  private void awaitMode(String mode) {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(250))
        .until(this::decision, decision -> decision.stance().equals(mode));
  }

  private DecisionView decision() {
    return AdminHttpClient.PLAIN
        .get(List.of(admin), "/regions", RegionsView.class)
        .decision()
        .orElseThrow();
  }

  @Override
  public void close() {
    control.close();
  }
}
