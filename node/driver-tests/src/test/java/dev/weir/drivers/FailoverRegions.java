package dev.weir.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.cluster.AdminHttpClient;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionOperator;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.cluster.TestPlans;
import dev.weir.chaos.workload.cql.CqlApplication;
import dev.weir.node.TestAddresses;
import dev.weir.node.TestTimings;
import dev.weir.node.cli.CommandsInProcess;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseTuning;
import dev.weir.node.server.admin.DecisionView;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;

/**
 * Regions eu and us, each with a database and nodes with one {@code cql.failover}. The databases
 * store no hints, so only a repair or a catch-up brings them what they missed.
 */
final class FailoverRegions implements AutoCloseable {
  static final Duration LIMIT = TestTimings.EVENTUALLY;

  final RegionPlan eu;
  final RegionPlan us;
  final LocalCluster cluster;
  final RegionOperator operator;

  /** Classes in this folder replace a node's own at its next start. */
  final Path patches;

  private final String setting;

  FailoverRegions(List<RegionPlan> plans, String setting, Path directory) {
    this.setting = setting;
    eu = plans.getFirst();
    us = plans.getLast();
    operator = RegionOperator.of(eu);
    patches = directory.resolve("patches");
    var tuning =
        new ClusterTuning(
            DatabaseTuning.DEFAULT.withYaml("hinted_handoff_enabled", "false"),
            ClusterTuning.SMALL.nodeJvm());
    cluster =
        LocalCluster.startDatabases(plans, tuning.patchedClasses(patches), directory, _ -> {});
    try {
      startNodes(us, setting);
      startNodes(eu, setting);
      try (CqlApplication application = connect(eu)) {
        application.createKeyspace(List.of("eu", "us"));
        application.createTables();
      }
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Plans a region on loopback. */
  static RegionPlan plan(String name, int number, int nodes) {
    List<NodePlan> all =
        IntStream.rangeClosed(1, nodes)
            .mapToObj(index -> TestPlans.nodeWithEndpoint(name + "-" + index))
            .toList();
    return new RegionPlan(new Region(name), number, TestAddresses.host(), all);
  }

  /** The timeout is that of Node.js, which outlasts {@code failover.region-delay}. */
  CqlApplication connect(RegionPlan region) {
    String config =
        """
        datastax-java-driver.basic {
          contact-points = ["%s", "%s"]
          load-balancing-policy.local-datacenter = %s
          request.timeout = 12 seconds
        }
        """
            .formatted(
                region.endpoints().getFirst(), region.endpoints().getLast(), region.region());
    try {
      return CqlApplication.connect(
          Files.writeString(cluster.directory().resolve("driver.conf"), config));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  void startNodes(RegionPlan region, String failover) {
    String wait = cluster.isDatabaseRunning(region) ? "60s" : "0s";
    cluster.startNodes(
        region,
        Map.of(
            "cql.failover",
            failover,
            "warm-up",
            "200ms",
            "database.wait",
            wait,
            "cql.rules",
            TestPlans.PATIENT_DRIVERS));
  }

  /** Also waits for the bridge, without which no statement can leave. */
  void restartEu(String failover) {
    cluster.faults().killNodes(eu);
    startNodes(eu, failover);
    for (NodePlan node : eu.nodes()) {
      await()
          .atMost(LIMIT)
          .until(() ->
              run("weir region status --admin " + node.admin()).matches("(?s).*us +fresh +2/2.*"));
    }
  }

  /** Waits until each running node of eu has one of these routing modes. */
  void awaitMode(String... stances) {
    await()
        .atMost(LIMIT)
        .pollInterval(Duration.ofMillis(250))
        .untilAsserted(() ->
            assertThat(decisions())
                .isNotEmpty()
                .extracting(DecisionView::stance)
                .isSubsetOf(stances));
  }

  /** Waits until the first running node of eu gives this advice. */
  DecisionView.Step awaitAdvice(String text) {
    return await(text)
        .atMost(LIMIT)
        .until(
            () ->
                decisions().getFirst().next().stream()
                    .filter(step -> step.toString().contains(text))
                    .findAny(),
            Optional::isPresent)
        .orElseThrow();
  }

  private List<DecisionView> decisions() {
    var running = eu.nodes().stream().filter(node -> cluster.isRunning(node.id())).toList();
    return new RegionOperator(eu.region(), running, AdminHttpClient.PLAIN).decisions();
  }

  /** Runs a command line against the first node of eu, and returns its output. */
  String run(String command) {
    var weir =
        new CommandsInProcess(Map.of("WEIR_ADMIN", eu.nodes().getFirst().admin().toString()));
    assertThat(weir.run(command.substring("weir ".length()).split(" "))).as(weir::err).isZero();
    return weir.out();
  }

  /** Connects a driver to a region's database. */
  static CqlApplication connectDirectly(RegionPlan region) {
    return CqlApplication.connect(
        List.of(new NodeAddress(region.databaseAddress(), CassandraMember.CQL_PORT)),
        region.region().name());
  }

  /** Ends all faults of processes, and returns both regions to their local databases. */
  void reset() {
    cluster.faults().thawAll();
    cluster.startDatabase(eu);
    startNodes(eu, setting);
    bringHome();
  }

  void bringHome() {
    Runnable repair =
        () -> {
          try (CqlApplication application = connect(us)) {
            application.repair();
          }
        };
    operator.failBack(repair, LIMIT, System::nanoTime);
    RegionOperator.of(us).failBack(repair, LIMIT, System::nanoTime);
  }

  @Override
  public void close() {
    cluster.close();
  }
}
