package dev.weir.chaos.sim.decision;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.sim.kernel.EventQueue;
import dev.weir.node.region.failover.decision.Claim;
import dev.weir.node.region.failover.decision.ClaimTable;
import dev.weir.node.region.failover.decision.Claims;
import dev.weir.node.region.failover.decision.JournalTable;
import dev.weir.node.region.failover.decision.Orders;
import dev.weir.node.region.failover.decision.RegionLock;
import dev.weir.node.region.failover.decision.RoutingMode;
import dev.weir.topology.NodeId;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.assertj.core.api.Assertions;

/**
 * A region with {@code cql.failover: auto} in virtual time, which counts the claim rows that its
 * nodes read. The failover region is 80 ms away. A node's probes run every 150 ms.
 */
final class CountedRegion implements ClaimTable {

  private static final long MILLI = 1_000_000;
  private static final long PROBE_NANOS = 150 * MILLI;
  private static final long NEVER = Long.MAX_VALUE;

  /** The virtual time and the claim rows of a phase. */
  record Cost(long millis, long rows) {

    long rowsPerSecond() {
      return rows * 1_000 / millis;
    }
  }

  private final EventQueue events = new EventQueue(Assertions::fail);
  private final Random random = new Random(1);
  private final Map<Long, Claim> table = new TreeMap<>();
  private final List<Node> nodes = new ArrayList<>();
  private long rows;

  private final class Node {
    final RegionLock lock;
    long suspectNanos = NEVER;
    long downNanos = NEVER;
    long backNanos = NEVER;
    boolean dead;

    Node(int number) {
      lock =
          new RegionLock(
              new NodeId("eu-" + number), true, () -> Orders.NONE, events.ticker(), random);
    }

    void tick() {
      if (!dead) {
        boolean back = events.nanos() >= backNanos;
        lock.tick(
            !back && events.nanos() >= downNanos, back || events.nanos() < suspectNanos, true);
        events.after(
            events.nanos() < suspectNanos && lock.isIdle() ? PROBE_NANOS : 20 * MILLI, this::tick);
      }
    }
  }

  /** Starts the nodes, and runs until they have held HOME for a minute. */
  CountedRegion(int size) {
    JournalTable journal =
        new SimJournal(events, new Random(1), 2).through(true, () -> true, Runnable::run);
    for (int number = 0; number < size; number++) {
      Node node = new Node(number);
      node.lock.connect(this, journal, () -> Instant.EPOCH);
      nodes.add(node);
      events.after(random.nextLong(1_000 * MILLI), node::tick);
    }
    until(RoutingMode.HOME);
    pass(Duration.ofMinutes(1));
  }

  /** Ends these many nodes. The others see them leave the cluster a second later. */
  void kill(int count) {
    for (int left = count; left > 0; left--) {
      nodes.removeLast().dead = true;
    }
    if (count > 0) {
      events.after(1_000 * MILLI, () -> nodes.forEach(node -> node.lock.onMembersChanged()));
    }
  }

  /** The nodes suspect the database after 400 ms, and give it up after the delay. */
  void loseDatabase(Duration delay, int nodesThatKeepIt) {
    for (Node node : nodes.subList(nodesThatKeepIt, nodes.size())) {
      long probeNanos = events.nanos() + random.nextLong(PROBE_NANOS);
      node.suspectNanos = probeNanos + 400 * MILLI;
      node.downNanos = probeNanos + delay.toNanos();
    }
  }

  /** Each node has written in the outage. The nodes return within a second, and then repair. */
  Cost failBack() {
    for (Node node : nodes) {
      node.lock.enter(true).leave();
      node.backNanos = events.nanos() + random.nextLong(1_000 * MILLI);
    }
    RegionLock first = nodes.getFirst().lock;
    return measure(() -> {
      pass(Duration.ofSeconds(10));
      var _ = first.markRepaired(first.status().claims().outage().orElseThrow());
      until(RoutingMode.HOME);
    });
  }

  Cost pass(Duration time) {
    return measure(() -> events.runUntil(events.nanos() + time.toNanos()));
  }

  /** Runs until all nodes have this mode. */
  Cost until(RoutingMode mode) {
    return measure(() -> {
      events.runUntil(
          () -> modes().stream().allMatch(mode::equals), events.nanos() + 30_000 * MILLI);
      assertThat(modes()).containsOnly(mode);
    });
  }

  List<RoutingMode> modes() {
    return nodes.stream().map(node -> node.lock.current().routingMode()).toList();
  }

  private Cost measure(Runnable phase) {
    long startNanos = events.nanos();
    long before = rows;
    phase.run();
    return new Cost((events.nanos() - startNanos) / MILLI, rows - before);
  }

  @Override
  public CompletionStage<Claims> read() {
    return select(_ -> true);
  }

  @Override
  public CompletionStage<Claims> read(Set<Long> holders) {
    return select(claim -> holders.contains(claim.holder()));
  }

  private CompletionStage<Claims> select(Predicate<Claim> wanted) {
    return call(() -> {
      List<Claim> found = table.values().stream().filter(wanted).toList();
      rows += found.size();
      return new Claims(found);
    });
  }

  @Override
  public CompletionStage<?> write(Claim claim) {
    return call(
        () -> table.merge(claim.holder(), claim, (old, _) -> claim.withRepaired(old.repaired())));
  }

  @Override
  public CompletionStage<?> markRepaired(List<Claim> claims) {
    return call(() ->
        claims.stream()
            .map(each -> table.compute(each.holder(), (_, row) -> row.withRepaired(each.outage())))
            .toList());
  }

  @Override
  public CompletionStage<?> delete(long holder) {
    return call(() -> table.remove(holder));
  }

  private <T> CompletionStage<T> call(Supplier<T> statement) {
    return CompletableFuture.supplyAsync(statement, this::send)
        .thenApplyAsync(answer -> answer, this::send);
  }

  private void send(Runnable arrival) {
    events.after(random.nextLong(38 * MILLI, 42 * MILLI), arrival);
  }
}
