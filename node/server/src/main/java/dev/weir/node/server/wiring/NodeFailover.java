package dev.weir.node.server.wiring;

import dev.weir.client.transport.Ground;
import dev.weir.node.database.NodeDatabase;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import dev.weir.node.foundation.metrics.Metric;
import dev.weir.node.proxy.CqlEndpoint;
import dev.weir.node.region.failover.Clocks;
import dev.weir.node.region.failover.catchup.CatchUp;
import dev.weir.node.region.failover.catchup.DriverReadRepair;
import dev.weir.node.region.failover.decision.CqlJournalTable;
import dev.weir.node.region.failover.decision.RegionLock;
import dev.weir.node.region.failover.decision.RoutingMode;
import dev.weir.node.server.admin.ReadinessCheck;
import dev.weir.node.server.operations.DecisionOperations;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BooleanSupplier;

/**
 * Runs the repair after an outage ({@link CatchUp}) on the node's own database session, and adds
 * CQL failover to the node's readiness.
 */
public final class NodeFailover {

  private final DecisionOperations decision;
  private final NodeDatabase store;
  private final BooleanSupplier delayed;
  private final Clocks clocks;

  public NodeFailover(
      DecisionOperations decision, NodeDatabase store, NodeCore core, Ground ground) {
    this.decision = decision;
    this.store = store;
    this.delayed = core.stages().admission().watchDelays();
    this.clocks = new Clocks(ground.ticker(), ground.wall());
  }

  /** Starts a thread, which the result stops. */
  public AutoCloseable start(CqlEndpointFactory factory, CqlEndpoint endpoint) {
    CqlJournalTable journal = factory.journal(decision, endpoint);
    ScheduledExecutorService thread = PeriodicTask.newThread("weir-catch-up");
    var dependencies =
        new CatchUp.Dependencies(
            journal,
            new DriverReadRepair(store::topology, journal.database(), endpoint.regions()::isScylla),
            factory.config().failover().catchUpReads(),
            delayed,
            thread,
            clocks);
    PeriodicTask.schedule(
        thread, Duration.ZERO, CatchUp.TICK, () -> decision.catchUp().tick(dependencies));
    return thread::shutdownNow;
  }

  /**
   * With {@code cql.failover: region}, a node serves no quorum read until it can read the claims.
   * Those rows say whether the local database lacks writes.
   */
  ReadinessCheck check() {
    RegionLock.Status status = decision.lock().status();
    boolean unaware =
        !decision.lock().allowsFallbacks()
            && status.problem().isPresent()
            && status.modeLease().routingMode() == RoutingMode.BOTH
            && !status.modeLease().holdsHome();
    return unaware
        ? new ReadinessCheck(
            "failover",
            false,
            "LOCAL_QUORUM fails, because %s is out of reach; see weir region status"
                .formatted(decision.failoverRegion()))
        : new ReadinessCheck(
            "failover",
            true,
            "routing mode " + Metric.labelValue(decision.lock().current().routingMode()));
  }
}
