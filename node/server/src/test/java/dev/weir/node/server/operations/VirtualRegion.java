package dev.weir.node.server.operations;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.region.failover.Clocks;
import dev.weir.node.region.failover.catchup.CatchUp;
import dev.weir.node.region.failover.catchup.Listing;
import dev.weir.node.region.failover.catchup.ReadRepair;
import dev.weir.node.region.failover.catchup.ReadRepair.Answered;
import dev.weir.node.region.failover.catchup.ReadRepair.Read;
import dev.weir.node.region.failover.catchup.ReadRepair.Repaired;
import dev.weir.node.region.failover.catchup.ReadRepair.Result;
import dev.weir.node.region.failover.catchup.RowRange.TokenRange;
import dev.weir.node.region.failover.decision.InMemoryClaimTable;
import dev.weir.node.region.failover.decision.InMemoryJournalTable;
import dev.weir.node.region.failover.decision.JournalEntry;
import dev.weir.node.region.failover.decision.ModeLease;
import dev.weir.node.region.failover.decision.Orders;
import dev.weir.node.region.failover.decision.RegionLock;
import dev.weir.node.region.failover.decision.RoutingMode;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A region's nodes with leases, a journal and a catch-up, in virtual time. Each call of a catch-up
 * takes one round trip of 80 ms.
 */
class VirtualRegion {

  static final String KEY = "id bigint";
  static final int CONCURRENCY = 32;
  static final Result<Repaired> REPAIRED = new Answered<>(new Repaired(1, 0));

  private static final Duration STEP = Duration.ofMillis(80);
  private static final int STEPS_PER_TICK = 6;

  final InMemoryClaimTable claims = new InMemoryClaimTable();
  final Map<String, String> settings = new HashMap<>();
  final Map<String, DecisionOperations> running = new TreeMap<>();
  final InMemoryJournalTable journal =
      new InMemoryJournalTable() {
        @Override
        protected <T> CompletionStage<T> run(Supplier<T> statement) {
          return later(statement);
        }
      };

  /** The reads that have repaired their rows. */
  final List<Read> repaired = new ArrayList<>();

  /** What the database says. An exception fails the call. */
  Function<String, ReadRepair.Description> schema = _ -> table(Duration.ofDays(10), 1_000_000_000);

  Function<Read, Result<Repaired>> database = _ -> REPAIRED;
  Orders orders = Orders.NONE;
  boolean down;
  boolean delayed;

  private final Random random = new Random(1);
  private final Clocks clocks =
      new Clocks(() -> this.nanos, () -> Instant.EPOCH.plusNanos(this.nanos));
  private final Map<String, CatchUp.Dependencies> dependencies = new HashMap<>();
  private final Queue<Runnable> answers = new ArrayDeque<>();
  private long nanos;

  static ReadRepair.Description table(Duration grace, long rows) {
    return new ReadRepair.Repairable(KEY, grace, rows, rows, 3);
  }

  private <T> CompletionStage<T> later(Supplier<T> call) {
    return CompletableFuture.supplyAsync(call, answers::add);
  }

  DecisionOperations start(String name) {
    var lock = new RegionLock(new NodeId(name), true, () -> orders, clocks.ticker(), random);
    lock.connect(claims, journal, clocks.wall());
    var node =
        new DecisionOperations(
            new NodeId(name), new Region("eu"), new Region("us"), lock, () -> settings);
    running.put(name, node);
    settings.put(name, "auto");
    dependencies.put(
        name,
        new CatchUp.Dependencies(
            journal,
            new Database(),
            CONCURRENCY,
            () -> delayed,
            task -> {
              if (node.equals(running.get(name))) {
                task.run();
              }
            },
            clocks));
    return node;
  }

  private final class Database implements ReadRepair {
    @Override
    public CompletionStage<Description> describe(String table) {
      return later(() -> schema.apply(table));
    }

    @Override
    public CompletionStage<Result<Listing>> list(Read read) {
      return later(() -> new Answered<>(new Listing(List.of(), List.of())));
    }

    @Override
    public CompletionStage<Result<Repaired>> repair(Read read) {
      return later(() -> {
        Result<Repaired> result = database.apply(read);
        if (result instanceof Answered) {
          repaired.add(read);
        }
        return result;
      });
    }

    @Override
    public int databaseNodes() {
      return 24;
    }
  }

  void kill(String name) {
    running.remove(name);
    settings.remove(name);
  }

  /** The first two nodes write all entries, and the others one each. */
  void outage(List<JournalEntry> written) {
    down = true;
    assertThat(stancesAfter(1)).containsOnly(RoutingMode.AWAY);
    int number = 0;
    for (DecisionOperations node : running.values()) {
      write(node, number++ < 2 ? written : written.subList(0, 1));
    }
    down = false;
  }

  void write(DecisionOperations node, List<JournalEntry> entries) {
    ModeLease term = node.lock().enter(true);
    CompletionStage<?> stored = term.journal().record(entries);
    answer();
    assertThat(stored).isCompleted();
    term.leave();
  }

  private void answer() {
    for (int due = answers.size(); due > 0; due--) {
      answers.remove().run();
    }
  }

  /** Lets one round trip pass. */
  void step(Predicate<String> lacksDatabase) {
    nanos += STEP.toNanos();
    answer();
    running.forEach((name, node) -> {
      node.lock().tick(lacksDatabase.test(name), !lacksDatabase.test(name), true);
      if (nanos / STEP.toNanos() % STEPS_PER_TICK == 0) {
        node.catchUp().tick(dependencies.get(name));
      }
    });
  }

  List<RoutingMode> stancesAfter(int seconds) {
    for (long end = nanos + Duration.ofSeconds(seconds).toNanos(); nanos < end; ) {
      step(_ -> down);
    }
    return running.values().stream().map(node -> node.lock().current().routingMode()).toList();
  }

  /** Runs until all nodes serve locally, for an hour at most. */
  Duration timeToReturn() {
    long startNanos = nanos;
    while (!stancesAfter(1).stream().allMatch(RoutingMode.HOME::equals)) {
      assertThat(Duration.ofNanos(nanos - startNanos)).isLessThan(Duration.ofHours(1));
    }
    return Duration.ofNanos(nanos - startNanos);
  }

  /** The first token of each read, in order. */
  List<Long> repairedTokens() {
    return repaired.stream().map(read -> tokensOf(read).first()).sorted().toList();
  }

  static TokenRange tokensOf(Read read) {
    return (TokenRange) read.range();
  }
}
