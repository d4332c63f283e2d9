package dev.weir.chaos.sim.decision;

import dev.weir.chaos.checker.Invariant;
import dev.weir.chaos.checker.evidence.InvariantBreach;
import dev.weir.chaos.sim.kernel.EventQueue;
import dev.weir.chaos.sim.kernel.SeededRandom;
import dev.weir.node.region.failover.catchup.CatchUp;
import dev.weir.node.region.failover.decision.LwtRegion;
import dev.weir.node.region.failover.decision.Orders;
import dev.weir.node.region.failover.decision.RegionLock;
import dev.weir.node.region.failover.decision.RoutingMode;
import dev.weir.topology.NodeId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * Simulates, for one seed, how a region's nodes agree to fail over and to return. Half of the seeds
 * have no operator who repairs. In the others, an operator repairs only after a declared loss, an
 * outage that involves a node of an older release, or one that outlasts the grace period.
 *
 * <pre>
 *   one node loses the database ─► random faults ─► heal ─► local ─► outage ─► failover ─► local
 * </pre>
 */
public final class DecisionRun {

  private static final long SECOND = Duration.ofSeconds(1).toNanos();
  private static final long FAULTS_NANOS = 90 * SECOND;

  /** Outlasts each fault and each late message. */
  private static final long HEALING_NANOS = 25 * SECOND;

  private static final long RETURN_NANOS = 60 * SECOND;

  /** The time allowed for a failover, excluding the latency of its messages. */
  private static final long SWITCH_NANOS = Duration.ofMillis(300).toNanos();

  private static final int SWITCH_HOPS = 24;

  /**
   * The time for a dead node's claim, the row with its routing mode, to expire. Allows for a slow
   * clock, and for a read before and after the expiry.
   */
  private static final long EXPIRY_NANOS = 8 * SECOND;

  /** One seed in so many has a region whose nodes read only some of the claims. */
  private static final int LARGE_EVERY = 11;

  /** The checked cases by invariant, and the first breach of each. */
  public record Result(
      long traceHash, Map<Invariant, Long> judged, List<InvariantBreach> breaches) {}

  private final Map<String, InvariantBreach> breaches = new TreeMap<>();
  private final EventQueue events;
  private final RandomGenerator random;
  private final SimClaimReplicas replicas;
  private final DataCentres data;
  private final List<DecidingNode> nodes = new ArrayList<>();
  private final DecidingNode.Kind kind;
  private final boolean hasOperator;
  private Orders orders = Orders.NONE;

  private DecisionRun(long seed, OptionalInt size, Consumer<Throwable> failures) {
    events = new EventQueue(failures);
    random = SeededRandom.of(seed, "decision");
    replicas = new SimClaimReplicas(events, random);
    kind = random.nextInt(3) == 0 ? DecidingNode.Kind.REGION : DecidingNode.Kind.AUTO;
    hasOperator = random.nextBoolean();
    Duration grace =
        hasOperator && random.nextBoolean()
            ? Duration.ofSeconds(SeededRandom.within(random, 4, 20))
            : Duration.ofDays(10);
    var table = new SimTable(events, grace, SeededRandom.logUniform(random, 100, 10_000));
    data = new DataCentres(events, table, this::violated);
    var world =
        new DecidingNode.World(
            replicas,
            new SimJournal(events, random, replicas.hopNanos()),
            data,
            () -> orders,
            this::isRunning);
    for (int number = size.orElseGet(() -> drawSize(seed)); number > 0; number--) {
      boolean older = hasOperator && random.nextInt(4) == 0;
      nodes.add(
          new DecidingNode(
              new NodeId("eu-" + number),
              events,
              random,
              world,
              older ? DecidingNode.Kind.OLDER : kind));
    }
  }

  private int drawSize(long seed) {
    return seed % LARGE_EVERY == 0
        ? SeededRandom.within(random, 9, 24)
        : SeededRandom.within(random, 2, 4);
  }

  private boolean isRunning(String name) {
    return nodes.stream()
        .anyMatch(node -> node.id().name().equals(name) && node.process().isPresent());
  }

  /** Runs a seed on the calling thread. {@code failures} receives the exceptions of its tasks. */
  public static Result run(long seed, Consumer<Throwable> failures) {
    return new DecisionRun(seed, OptionalInt.empty(), failures).run();
  }

  /** Runs a seed with this many nodes. */
  static Result run(long seed, int size, Consumer<Throwable> failures) {
    return new DecisionRun(seed, OptionalInt.of(size), failures).run();
  }

  private Result run() {
    nodes.forEach(DecidingNode::start);
    expect(RoutingMode.HOME, 2 * SECOND, "after the start");
    if (hasOperator) {
      operate();
    }
    data.setCalm(true);
    anyNode().setDatabase(false);
    events.runUntil(events.nanos() + 2 * SECOND);
    setDatabase(true);
    expect(RoutingMode.HOME, RETURN_NANOS, "after one has lost the database");

    data.setCalm(false);
    replicas.setFlaky(random.nextBoolean());
    long meanNanos = SeededRandom.logUniform(random, SECOND / 2, 3 * SECOND);
    for (long end = events.nanos() + FAULTS_NANOS; events.nanos() < end; ) {
      injectFault(SeededRandom.logUniform(random, SECOND / 5, 16 * SECOND));
      events.runUntil(events.nanos() + SeededRandom.exponential(random, meanNanos));
    }
    replicas.setFlaky(false);
    events.runUntil(events.nanos() + HEALING_NANOS);
    expect(RoutingMode.HOME, RETURN_NANOS, "after the faults");
    for (DecidingNode node : nodes) {
      node.stop(true);
      node.upgrade(kind);
      node.start();
    }
    expect(RoutingMode.HOME, RETURN_NANOS, "after a restart");
    data.setCalm(true);
    long expiryNanos = loseNodeForGood();
    setDatabase(false);
    events.runUntil(
        () -> nodes.stream().allMatch(DecidingNode::hasFailedOver), events.nanos() + RETURN_NANOS);
    expect(
        RoutingMode.AWAY,
        expiryNanos + SWITCH_NANOS + SWITCH_HOPS * replicas.hopNanos(),
        "after their breakers");
    events.runUntil(events.nanos() + SECOND);
    setDatabase(true);
    expect(RoutingMode.HOME, RETURN_NANOS, "after the last outage");
    return new Result(random.nextLong(), data.judged(), List.copyOf(breaches.values()));
  }

  private void injectFault(long nanos) {
    DecidingNode node = anyNode();
    switch (random.nextInt(13)) {
      case 0 -> during(nanos, on -> node.setDatabase(!on));
      case 1 -> during(nanos, on -> node.setLinked(!on));
      case 2 -> during(nanos, on -> nodes.forEach(each -> each.setLinked(!on)));
      case 3 -> during(nanos, replicas::setFlaky);
      case 4 -> node.setPaused(nanos);
      case 5 -> {
        node.stop(random.nextInt(3) == 0);
        if (random.nextBoolean()) {
          node.upgrade(kind);
        }
        events.after(nanos, node::start);
      }
      case 6 -> during(nanos, on -> orders = new Orders(on, false, false));
      case 7 -> {
        during(nanos, on -> setDatabase(!on));
        during(nanos, on -> orders = new Orders(false, on && hasOperator, false));
      }
      case 8, 9 -> during(nanos, node::setWritesLate);
      case 10 -> {
        during(nanos, on -> setDatabase(!on));
        events.after(nanos / 4, data.table::recreate);
      }
      default -> during(nanos, on -> setDatabase(!on));
    }
  }

  private void during(long nanos, Consumer<Boolean> fault) {
    fault.accept(true);
    events.after(nanos, () -> fault.accept(false));
  }

  /**
   * Stops one node permanently. Returns the nanoseconds for which its claim may delay a failover.
   */
  private long loseNodeForGood() {
    DecidingNode dead = nodes.removeLast();
    boolean cleanly = random.nextBoolean();
    dead.stop(cleanly);
    if (!cleanly && kind == DecidingNode.Kind.AUTO) {
      return EXPIRY_NANOS;
    }
    if (!cleanly) {
      var _ = anyNode().process().orElseThrow().forget(dead.id().name());
    }
    events.runUntil(events.nanos() + SECOND);
    return 0;
  }

  /** Acts as the operator: reads the outage number, repairs, and reports that to any node. */
  private void operate() {
    long repairNanos = SeededRandom.logUniform(random, SECOND / 5, 6 * SECOND);
    DecidingNode asked = anyNode();
    OptionalInt outage =
        asked
            .process()
            .map(RegionLock::status)
            .filter(
                status -> CatchUp.reasonForFullRepair(status).isPresent() || asked.asksForRepair())
            .map(status -> status.claims().outage())
            .orElse(OptionalInt.empty());
    outage.ifPresent(number -> {
      Runnable repair = data.repair();
      events.after(
          repairNanos,
          () -> {
            repair.run();
            var _ = anyNode().process().map(lock -> lock.markRepaired(number));
          });
    });
    events.after(outage.isPresent() ? repairNanos : SECOND / 2, this::operate);
  }

  private void setDatabase(boolean up) {
    nodes.forEach(node -> node.setDatabase(up));
  }

  private DecidingNode anyNode() {
    return nodes.get(random.nextInt(nodes.size()));
  }

  private void expect(RoutingMode routingMode, long withinNanos, String when) {
    BooleanSupplier reached =
        () ->
            nodes.stream()
                .map(node -> node.process().orElseThrow().current())
                .allMatch(modeLease ->
                    modeLease.routingMode() == routingMode
                        && modeLease.lwtRegion() == LwtRegion.HOME);
    if (!events.runUntil(reached, events.nanos() + withinNanos)) {
      violated(Invariant.RECOVERED, "the nodes are not %s in time %s".formatted(routingMode, when));
    }
  }

  private void violated(Invariant invariant, String what) {
    breaches.computeIfAbsent(
        invariant.number(),
        number ->
            new InvariantBreach(
                number,
                "%s the region's decision, at %d ms: %s; %s"
                    .formatted(
                        number,
                        TimeUnit.NANOSECONDS.toMillis(events.nanos()),
                        what,
                        nodes
                            .getFirst()
                            .process()
                            .map(lock -> lock.status().claims().all())
                            .orElse(List.of()))));
  }
}
