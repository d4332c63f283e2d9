package dev.weir.node.operations;

import static dev.weir.node.failover.decision.RoutingMode.AWAY;
import static dev.weir.node.failover.decision.RoutingMode.BOTH;
import static dev.weir.node.failover.decision.RoutingMode.FALLBACK;
import static dev.weir.node.failover.decision.RoutingMode.HOME;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.admin.DecisionView;
import dev.weir.node.failover.catchup.CatchUp;
import dev.weir.node.failover.catchup.ReadRepair;
import dev.weir.node.failover.decision.InMemoryClaimTable;
import dev.weir.node.failover.decision.InMemoryJournalTable;
import dev.weir.node.failover.decision.JournalEntry;
import dev.weir.node.failover.decision.LwtRegion;
import dev.weir.node.failover.decision.ModeLease;
import dev.weir.node.failover.decision.Orders;
import dev.weir.node.failover.decision.RegionLock;
import dev.weir.node.failover.decision.RoutingMode;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two nodes with leases and a journal, in virtual time. The simulator covers the races. */
class AutoFailoverTest {

  private static final JournalEntry ORDER = new JournalEntry("shop.orders", 7);
  private static final JournalEntry CARD = new JournalEntry("shop.cards", 23);

  private final InMemoryClaimTable claims = new InMemoryClaimTable();
  private final InMemoryJournalTable journal = new InMemoryJournalTable();
  private final Random random = new Random(1);
  private final Map<String, DecisionOperations> running = new TreeMap<>();
  private final Map<String, String> settings = new HashMap<>();
  private final Queue<Runnable> thread = new ArrayDeque<>();
  private final List<JournalEntry> repaired = new ArrayList<>();
  private final ReadRepair working =
      entry -> {
        repaired.add(entry);
        return completedFuture(new ReadRepair.Repaired());
      };
  private ReadRepair repair = working;
  private long nanos;
  private boolean down;
  private Orders orders = Orders.NONE;
  private final DecisionOperations first = start("eu-1");
  private final DecisionOperations second = start("eu-2");

  @BeforeEach
  void failBack() {
    assertThat(stancesAfter(1)).containsOnly(HOME);
  }

  @Test
  void region_repairsEachWrittenPartitionOnce_andReturns() {
    List<JournalEntry> many =
        LongStream.range(-20_000, 20_000)
            .mapToObj(token -> new JournalEntry("shop.orders", token))
            .toList();
    outage(many);

    assertThat(stancesAfter(2)).containsOnly(HOME);
    assertThat(repaired.stream().sorted().toList()).isEqualTo(many);
    assertThat(journal.size()).isZero();
  }

  @Test
  void deadNode_delaysTheSwitchUntilItsClaimExpires_andNeedsNoOperator() {
    kill("eu-2");
    down = true;

    assertThat(stancesAfter(5)).containsOnly(RoutingMode.WAITING);
    assertThat(stancesAfter(2)).containsOnly(AWAY);
    assertThat(first.view().next())
        .extracting(DecisionView.Step::rule)
        .containsOnly("region-behind");
  }

  @Test
  void journalOfADeadNode_isRepairedByAnother() {
    down = true;
    stancesAfter(1);
    write(first, List.of(ORDER));
    kill("eu-1");
    down = false;

    assertThat(stancesAfter(9)).containsOnly(HOME);
    assertThat(repaired).containsExactly(ORDER);
  }

  @Test
  void nodeWithoutItsClaims_fallsBack_andKeepsItsLightweightTransactions() {
    ModeLease old = first.lock().enter(true);
    claims.reachable = false;
    assertThat(stancesAfter(3)).containsOnly(HOME);
    assertThat(stancesAfter(2)).containsOnly(FALLBACK);
    assertThat(first.lock().current().lwtRegion()).isEqualTo(LwtRegion.HOME);
    claims.reachable = true;

    assertThat(stancesAfter(1)).containsOnly(HOME);
    assertThat(old.hasLapsed()).isTrue();
  }

  @Test
  void deadReplica_holdsTheRegionBack_untilItAnswers() {
    repair = _ -> CompletableFuture.failedFuture(new IOException("2 of 3 replicas"));
    outage(List.of(ORDER));
    assertThat(stancesAfter(60)).containsOnly(BOTH);
    assertThat(first.view().catchUp())
        .contains("43 %, 0 partitions; it waits for all replicas: 2 of 3 replicas");
    repair = working;

    assertThat(stancesAfter(2)).containsOnly(HOME);
    assertThat(repaired).containsExactly(ORDER);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unreadableTable_isNamed_untilItIsReadableOrRepaired(boolean granted) {
    repair =
        entry ->
            entry.equals(CARD)
                ? completedFuture(new ReadRepair.Impossible("no SELECT"))
                : working.read(entry);
    outage(List.of(ORDER, CARD));
    assertThat(stancesAfter(40)).containsOnly(BOTH);
    DecisionView.Step step = first.view().next().getFirst();
    assertThat(step.cause()).contains("shop.cards (no SELECT)").doesNotContain("shop.orders");
    assertThat(step.command()).contains("--repaired");

    if (granted) {
      repair = working;
    } else {
      first.markRepaired(first.view().outage().orElseThrow());
    }

    assertThat(stancesAfter(30)).containsOnly(HOME);
    assertThat(repaired).isEqualTo(granted ? List.of(ORDER, CARD) : List.of(ORDER));
    assertThat(journal.size()).isZero();
  }

  @Test
  void declaredLoss_needsAFullRepair_alsoAfterItHasEnded() {
    orders = new Orders(false, true, false);
    down = true;
    stancesAfter(2);
    orders = Orders.NONE;
    down = false;

    assertThat(stancesAfter(60)).containsOnly(BOTH);
    assertThat(first.view().next().getFirst().cause()).contains("declared lost", "every keyspace");
  }

  @Test
  void declaredLoss_needsARepair_alsoWhileADeadNodeKeepsLwtInTheLocalRegion() {
    kill("eu-2");
    orders = new Orders(false, true, false);
    down = true;
    assertThat(stancesAfter(8)).containsOnly(AWAY);
    assertThat(first.view().next().getFirst().command()).contains("forget eu eu-2");
    down = false;

    assertThat(stancesAfter(60)).containsOnly(BOTH);
  }

  @Test
  void journalThatAppearsDuringTheOutage_replacesNoRepair() {
    journal.exists = false;
    DecisionOperations third = start("eu-3");
    down = true;
    stancesAfter(2);
    write(third, List.of(ORDER));
    journal.exists = true;
    stancesAfter(5);
    down = false;

    assertThat(stancesAfter(60)).containsOnly(BOTH);
    assertThat(first.view().next().getFirst().cause()).contains("eu-3 kept no journal");
  }

  @ParameterizedTest
  @ValueSource(strings = {"safe", "region", ""})
  void nodeWithAnotherSetting_isNamed(String setting) {
    assertThat(first.view().next()).isEmpty();
    settings.put("eu-2", setting);

    assertThat(first.view().next())
        .extracting(step -> step.rule() + " " + step.subject())
        .containsExactly("failover-setting-differs eu-2");
  }

  private void outage(List<JournalEntry> written) {
    down = true;
    assertThat(stancesAfter(1)).containsOnly(AWAY);
    write(first, written);
    write(second, written);
    down = false;
  }

  private static void write(DecisionOperations node, List<JournalEntry> entries) {
    ModeLease term = node.lock().enter(true);
    assertThat(term.journal().record(entries)).isCompleted();
    term.leave();
  }

  private DecisionOperations start(String name) {
    var lock = new RegionLock(new NodeId(name), true, () -> orders, () -> nanos, random);
    lock.connect(claims, journal);
    var node =
        new DecisionOperations(
            new NodeId(name), new Region("eu"), new Region("us"), lock, () -> settings);
    running.put(name, node);
    settings.put(name, "auto");
    return node;
  }

  private void kill(String name) {
    running.remove(name);
    settings.remove(name);
  }

  private List<RoutingMode> stancesAfter(int seconds) {
    var dependencies =
        new CatchUp.Dependencies(journal, entry -> repair.read(entry), 4, thread::add, () -> nanos);
    for (int tick = 0; tick < 10 * seconds; tick++) {
      nanos += Duration.ofMillis(100).toNanos();
      for (DecisionOperations node : running.values()) {
        node.lock().tick(down, !down, true);
        node.catchUp().tick(dependencies);
      }
      while (!thread.isEmpty()) {
        assertThat(thread).hasSizeLessThanOrEqualTo(dependencies.concurrency());
        thread.remove().run();
      }
    }
    return running.values().stream().map(node -> node.lock().current().routingMode()).toList();
  }
}
