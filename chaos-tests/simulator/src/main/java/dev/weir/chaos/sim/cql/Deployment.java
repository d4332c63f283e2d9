package dev.weir.chaos.sim.cql;

import dev.weir.chaos.checker.evidence.InvariantBreach;
import dev.weir.chaos.sim.cluster.SimCluster;
import dev.weir.chaos.sim.database.StoragePlan;
import dev.weir.chaos.sim.kernel.SimHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * The hosts of one CQL simulation: two regions, each with two Weir CQL endpoints, three database
 * nodes and a host for drivers.
 */
final class Deployment {
  /** The longest wait for open requests, for the recovery, and for a node to become idle. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration ROUND_PAUSE = Duration.ofMillis(300);

  /** Out of step with the health probes, which hold permits too. */
  private static final Duration POLL = Duration.ofMillis(37);

  final Plan plan;
  final SimCluster cluster;
  final ScriptedDatabase database;
  final Ledger ledger;
  final List<SimHost> applicationHosts;
  final List<SimEndpoint> endpoints = new ArrayList<>();
  final List<ScriptedDriver> drivers = new ArrayList<>();

  Deployment(Plan plan) {
    this(plan, _ -> {});
  }

  /**
   * Starts the database and the nodes. An exception in any task ends the run.
   *
   * @param prepare changes the database before any node sees it
   */
  Deployment(Plan plan, Consumer<ScriptedDatabase> prepare) {
    this.plan = plan;
    cluster =
        new SimCluster(
            plan.cluster(),
            StoragePlan.FORMAT_1,
            thrown -> {
              throw new IllegalStateException("a simulated task failed", thrown);
            });
    database = new ScriptedDatabase(cluster, plan.scylla());
    prepare.accept(database);
    ledger = new Ledger(cluster.events(), database);
    applicationHosts = List.of(cluster.machine(0), cluster.machine(1));
    cluster.nodes().forEach(node -> endpoints.add(new SimEndpoint(this, node)));
    database.nodes.forEach(ScriptedNode::start);
    endpoints.forEach(SimEndpoint::start);
    if (!await(cluster::agrees)) {
      throw new IllegalStateException("the regions did not form within " + PATIENCE);
    }
  }

  List<SimEndpoint> endpoints(int region) {
    return endpoints.stream().filter(each -> each.node.region() == region).toList();
  }

  ScriptedDriver connect(
      SimEndpoint endpoint, String login, String keyspace, ScriptedDriver.Kind kind) {
    var driver = new ScriptedDriver(this, endpoint, login, keyspace, kind);
    drivers.add(driver);
    driver.connect();
    return driver;
  }

  long nanos() {
    return cluster.events().nanos();
  }

  void pass(Duration time) {
    cluster.events().runUntil(nanos() + time.toNanos());
  }

  /** Returns whether the condition comes true within {@link #PATIENCE}. */
  boolean await(BooleanSupplier condition) {
    long deadlineNanos = nanos() + PATIENCE.toNanos();
    while (nanos() < deadlineNanos) {
      if (condition.getAsBoolean()) {
        return true;
      }
      pass(POLL);
    }
    return false;
  }

  /** Ends a run whose faults are healed, and returns its breaches. */
  List<InvariantBreach> finish() {
    awaitAnswers();
    database.staleRows.repairAll();
    awaitRecovery();
    drivers.forEach(ScriptedDriver::stop);
    pass(POLL);
    for (SimEndpoint endpoint : endpoints) {
      if (!await(() -> endpoint.held().isEmpty())) {
        ledger.report(Check.NO_LEAK, endpoint + " holds " + endpoint.held());
      }
    }
    await(() -> database.nodes.stream().noneMatch(ScriptedNode::isStalling));
    return ledger.check();
  }

  private void awaitAnswers() {
    List<Request> open = ledger.requests.stream().filter(Request::awaitsAnswer).toList();
    await(() -> open.stream().noneMatch(Request::awaitsAnswer));
    open.forEach(request -> ledger.require(Check.ONE_ANSWER, request, !request.awaitsAnswer()));
  }

  /** Sends each statement through each driver, until a whole round succeeds. */
  private void awaitRecovery() {
    List<Request> round = new ArrayList<>();
    await(() -> {
      round.clear();
      for (Operation operation : Operation.values()) {
        drivers.forEach(driver -> round.add(driver.send(operation, 0, Wire.LOCAL_QUORUM)));
        pass(POLL);
      }
      awaitAnswers();
      pass(ROUND_PAUSE);
      return round.stream().allMatch(Request::succeeded);
    });
    round.forEach(request -> ledger.require(Check.RECOVERY, request, request.succeeded()));
  }
}
