package dev.weir.chaos.sim;

import dev.weir.chaos.evidence.Adoption;
import dev.weir.chaos.evidence.Maximum;
import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.evidence.Queries;
import dev.weir.chaos.evidence.ReadCounts;
import dev.weir.chaos.evidence.ReadLog;
import dev.weir.chaos.sim.cluster.SimNode;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.node.InFlightSnapshot;
import dev.weir.node.NodeConfig;
import dev.weir.node.NodeCore;
import dev.weir.topology.Epoch;
import dev.weir.topology.RangeTable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Samples the nodes periodically for facts outside the history: epochs, limit usage and retries.
 */
final class Lookout {

  /** The sampling interval of a busy node. */
  private static final long CLOSE_NANOS = Duration.ofMillis(1).toNanos();

  /** Tolerance for the adaptive limit, which may grow and shrink between two samples. */
  private static final int STEPS = 4;

  private static final long EVERY_NANOS = Duration.ofMillis(100).toNanos();

  /** The peak usage of one node's limits. */
  private static final class Highest {
    private int starts;
    private Optional<Epoch> epoch = Optional.empty();
    private int waiters;
    private int requests;
    private int fullest;
    private final Repeating repeating = new Repeating();
    private int databaseLimit;
    private int beyondDatabaseLimit;
    private int connections;
    private long lookedNanos = -CLOSE_NANOS;
  }

  private final Stage stage;
  private final Observations observations;
  private final Breakers breakers;
  private final List<Highest> highest = new ArrayList<>();
  private final Agreements agreements;
  private final ReadLog reads = new ReadLog();
  private final List<Period> unsettled = new ArrayList<>();
  private boolean over;

  Lookout(Stage stage, Observations observations, Breakers breakers) {
    this.stage = stage;
    this.breakers = breakers;
    this.observations = observations;
    this.agreements = new Agreements(stage, observations);
    stage.nodes().forEach(node -> highest.add(new Highest()));
  }

  void start() {
    Map<SimNode, Highest> byNode = new IdentityHashMap<>();
    for (int place = 0; place < highest.size(); place++) {
      byNode.put(stage.nodes().get(place), highest.get(place));
    }
    stage.whenServed(node -> served(node, byNode.get(node)));
    look();
  }

  private void served(SimNode node, @Nullable Highest known) {
    long now = stage.agenda().nanos();
    if (known != null && !over && now - known.lookedNanos >= CLOSE_NANOS) {
      known.lookedNanos = now;
      node.core().ifPresent(core -> measure(core, known));
    }
  }

  private void look() {
    if (over) {
      return;
    }
    int place = 0;
    ReadCounts counts = ReadCounts.NONE;
    for (SimNode node : stage.nodes()) {
      counts = counts.and(node.reads());
      Highest known = highest.get(place++);
      Optional<NodeCore> core = node.core();
      if (core.isPresent()) {
        look(node, core.get(), known);
      }
    }
    reads.add(stage.agenda().nanos(), counts);
    lookAtDatabase();
    agreements.look();
    breakers.look();
    stage.agenda().after(EVERY_NANOS, this::look);
  }

  private void lookAtDatabase() {
    long now = stage.agenda().nanos();
    if (!stage.database().isSettled() || stage.database().needsRepair()) {
      boolean goesOn = !unsettled.isEmpty() && unsettled.getLast().toNanos() >= now - EVERY_NANOS;
      long from = goesOn ? unsettled.removeLast().fromNanos() : now;
      unsettled.add(new Period(from, now));
    }
  }

  private void look(SimNode node, NodeCore core, Highest known) {
    Optional<Epoch> epoch = core.table().map(RangeTable::epoch);
    if (known.starts != node.starts()) {
      known.starts = node.starts();
      known.epoch = Optional.empty();
      known.repeating.restarted();
    }
    if (epoch.isPresent() && !epoch.equals(known.epoch)) {
      known.epoch = epoch;
      observations.adopted(
          new Adoption(stage.incarnation(node), epoch.get(), stage.agenda().nanos()));
    }
    known.repeating.look(core.budget().firstTries(), node.repetitions());
    measure(core, known);
  }

  private static void measure(NodeCore core, Highest known) {
    InFlightSnapshot now = core.inFlightSnapshot();
    known.waiters = Math.max(known.waiters, now.waiters());
    known.requests = Math.max(known.requests, now.requests());
    known.connections = Math.max(known.connections, now.connections());
    known.fullest = Math.max(known.fullest, now.fullest());
    measureDatabase(now, known);
  }

  /**
   * A shrinking limit cancels no running query. So the bound is the highest limit since usage was
   * last below the limit.
   */
  private static void measureDatabase(InFlightSnapshot now, Highest known) {
    boolean within = now.database() < now.databaseLimit();
    known.databaseLimit =
        within ? now.databaseLimit() : Math.max(known.databaseLimit, now.databaseLimit());
    known.beyondDatabaseLimit =
        Math.max(known.beyondDatabaseLimit, now.database() - known.databaseLimit);
  }

  /** Stops sampling and reports the totals. */
  void finish() {
    over = true;
    int place = 0;
    for (SimNode node : stage.nodes()) {
      Highest known = highest.get(place++);
      String name = node.host().name();
      NodeConfig config = node.config();
      observations.limited(
          new Maximum("flights.waiters", name, config.flights().waiters(), known.waiters));
      observations.limited(
          new Maximum("limits.in-flight", name, config.limits().inFlight(), known.requests));
      observations.limited(
          new Maximum(
              "limits.connections", name, config.server().connections(), known.connections));
      observations.limited(
          new Maximum("the database's limit, beyond it", name, STEPS, known.beyondDatabaseLimit));
      observations.limited(
          new Maximum(
              "flights.waiters-per-flight",
              name,
              config.flights().waitersPerFlight(),
              known.fullest));
      observations.amplified(known.repeating.told(name, config.failover().retryCredit()));
      observations.replied(node.replies());
      observations.crossed(node.crossings());
    }
    observations.queried(new Queries("all nodes", false, reads.all()));
    agreements.finish();
  }

  /** Periods in which replicas lacked writes or considered others down. */
  List<Period> unsettled() {
    return List.copyOf(unsettled);
  }

  /** The current length of each queue, summed over all nodes. */
  Map<String, Long> queues() {
    Map<String, Long> queues = new TreeMap<>();
    for (SimNode node : stage.nodes()) {
      node.core()
          .map(NodeCore::inFlightSnapshot)
          .ifPresent(now -> {
            queues.merge("waiters", (long) now.waiters(), Long::sum);
            queues.merge("flights", (long) now.flights(), Long::sum);
            queues.merge("requests", (long) now.requests(), Long::sum);
            queues.merge("journeys", (long) now.failoverRequests(), Long::sum);
            queues.merge("database", (long) now.database(), Long::sum);
          });
    }
    return queues;
  }
}
