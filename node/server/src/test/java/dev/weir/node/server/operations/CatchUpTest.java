package dev.weir.node.server.operations;

import static dev.weir.node.region.failover.decision.RoutingMode.BOTH;
import static dev.weir.node.region.failover.decision.RoutingMode.HOME;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.weir.node.region.failover.catchup.CatchUpProgress;
import dev.weir.node.region.failover.catchup.ReadRepair;
import dev.weir.node.region.failover.catchup.ReadRepair.Read;
import dev.weir.node.region.failover.decision.JournalEntry;
import dev.weir.node.region.failover.decision.StaleRows;
import dev.weir.node.server.admin.DecisionView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** How a region's nodes repair an outage, and what they tell the operator. */
@Tag("failover")
@Tag("core")
class CatchUpTest extends VirtualRegion {

  private static final String ORDERS = "shop.orders";
  private static final JournalEntry ORDER = new JournalEntry(ORDERS, KEY, 7);
  private static final JournalEntry CARD = new JournalEntry("bank.cards", KEY, 23);
  private static final int MANY = 100_000;

  private static List<JournalEntry> orders(int count) {
    return new Random(count)
        .longs(count)
        .sorted()
        .mapToObj(token -> new JournalEntry(ORDERS, KEY, token))
        .toList();
  }

  private static <T extends VirtualRegion> T begin(T region, int nodes, List<JournalEntry> writes) {
    IntStream.range(0, nodes).forEach(number -> region.start("eu-" + number));
    assertThat(region.stancesAfter(1)).containsOnly(HOME);
    region.outage(writes);
    return region;
  }

  private DecisionOperations first() {
    return running.values().iterator().next();
  }

  private DecisionView.Step advice() {
    return first().view().next().getLast();
  }

  private StaleRows stale() {
    return first().lock().staleRows(first().lock().current());
  }

  /** The first call asks for the repair, and the second one gets its failure. */
  private String obstacleFor(JournalEntry partition) {
    return stale().repair(partition).or(() -> stale().repair(partition)).orElseThrow();
  }

  @Test
  void onlyJournaledPartitions_areStale_untilTheirRepair() {
    List<JournalEntry> written = orders(MANY);
    JournalEntry last = written.getLast();
    begin(this, 1, written);
    assertThat(stale().overlaps(CARD)).as("before the journals are read").isTrue();
    stancesAfter(20);

    assertThat(stale().overlaps(CARD)).isFalse();
    assertThat(stale().overlaps(written.getFirst())).as("swept").isFalse();
    assertThat(stale().overlaps(new JournalEntry(ORDERS, KEY, last.token() - 1))).isFalse();
    assertThat(stale().overlaps(new JournalEntry(ORDERS, "name text", last.token() - 1))).isTrue();
    assertThat(stale().overlaps(JournalEntry.wholeTable(ORDERS))).isTrue();
    assertThat(written.subList(MANY / 2, MANY)).allMatch(stale()::overlaps);

    assertThat(stale().repair(last)).isEmpty();
    assertThat(stale().repair(last)).isEmpty();
    stancesAfter(1);

    assertThat(stale().overlaps(last)).isFalse();
    assertThat(repairedTokens()).containsOnlyOnce(last.token());
  }

  /** A counter's read waits for all this, and a Java driver leaves it 20 round trips. */
  @ParameterizedTest
  @ValueSource(ints = {0, 1, 2, 3, 4, 5})
  void firstRepairAfterTheReturn_waitsForNoTick(int phase) {
    JournalEntry last = orders(MANY).getLast();
    begin(this, 2, orders(MANY));
    IntStream.range(0, phase).forEach(_ -> step(_ -> true));
    step("eu-1"::equals);
    int roundTrips = 0;
    for (; stale().overlaps(last); roundTrips++) {
      var _ = stale().repair(last);
      step(_ -> false);
    }

    assertThat(roundTrips).isLessThanOrEqualTo(8);
  }

  @Test
  void relapse_makesARepairedPartitionStaleAgain() {
    JournalEntry last = orders(MANY).getLast();
    begin(this, 1, orders(MANY)).stancesAfter(3);
    assertThat(stale().repair(last)).isEmpty();
    stancesAfter(1);
    assertThat(stale().overlaps(last)).isFalse();

    outage(List.of(last));

    assertThat(stale().overlaps(last)).isTrue();
    stancesAfter(3);
    assertThat(stale().overlaps(last)).isTrue();
  }

  @Test
  void writeWithUnknownTokens_makesItsWholeTableStale() {
    schema = _ -> new ReadRepair.Unrepairable("its read_repair is NONE", ofDays(10));
    begin(this, 1, List.of(JournalEntry.wholeTable(ORDERS))).stancesAfter(3);

    assertThat(stale().overlaps(ORDER)).isTrue();
    assertThat(obstacleFor(ORDER)).contains("NONE");
  }

  private CatchUpProgress progress() {
    return first().catchUp().progress().orElseThrow();
  }

  @Test
  void tenNodes_areSixTimesAsFastAsOne_andReadEachPartitionOnce() {
    List<JournalEntry> written = orders(MANY);
    Duration alone = begin(new VirtualRegion(), 1, written).timeToReturn();
    Duration together = begin(this, 10, written).timeToReturn();
    System.out.printf("one node: %s, ten nodes: %s%n", alone, together);

    assertThat(together).isLessThan(alone.dividedBy(6));
    assertThat(repairedTokens()).isEqualTo(written.stream().map(JournalEntry::token).toList());
    assertThat(journal.isEmpty()).isTrue();
  }

  /** The only node of a region has to start again, whereas one of ten stays dead. */
  @ParameterizedTest
  @CsvSource({
    "1, 0, 130",
    "10, 0, 4",
    "10, 1, 6",
    "10, 2, 8",
    "10, 3, 10",
    "10, 4, 12",
    "10, 5, 14",
    "10, 6, 16",
    "10, 7, 19",
    "10, 8, 22",
    "10, 9, 25"
  })
  void killedNode_costsAtMostATenthOfTheWork(int nodes, int victim, int seconds) {
    begin(this, nodes, orders(MANY));
    assertThat(stancesAfter(seconds)).containsOnly(BOTH);
    kill("eu-" + victim);
    if (nodes == 1) {
      start("eu-" + victim);
    }
    timeToReturn();
    System.out.printf("%d nodes repeat %d of %d reads%n", nodes, repaired.size() - MANY, MANY);

    assertThat(repairedTokens().stream().distinct().count()).isEqualTo(MANY);
    assertThat(repaired.size()).isLessThanOrEqualTo(MANY + MANY / 10);
  }

  @Test
  void shareOfANodeThatDoesNoWork_isTakenByTheOthers() {
    List<JournalEntry> written = orders(5_000);
    begin(this, 2, written);
    DecisionOperations older = running.remove("eu-1");
    for (int second = 0; second < 30; second++) {
      older.lock().tick(false, true, true);
      stancesAfter(1);
    }

    assertThat(stancesAfter(1)).containsOnly(HOME);
    assertThat(repaired).hasSameSizeAs(written);
  }

  @Test
  void denseJournal_isReadAsRanges() {
    schema = _ -> table(ofDays(10), 2 * MANY);
    List<JournalEntry> written = orders(MANY);
    begin(this, 1, written).timeToReturn();

    var ranges = new TreeMap<Long, Long>();
    repaired.forEach(read -> ranges.put(tokensOf(read).first(), tokensOf(read).last()));
    assertThat(written)
        .allMatch(each -> ranges.floorEntry(each.token()).getValue() >= each.token());
    assertThat(ranges.size()).isLessThan(MANY / 30);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "name text"})
  void unknownTokens_orThoseOfAnotherKey_makeTheNodesShareTheWholeRing(String key) {
    begin(
        this,
        3,
        List.of(
            ORDER,
            key.isEmpty() ? JournalEntry.wholeTable(ORDERS) : new JournalEntry(ORDERS, key, 8)));

    assertThat(timeToReturn()).isLessThan(ofSeconds(5));
    repaired.sort(Comparator.comparingLong(read -> tokensOf(read).first()));
    long next = Long.MIN_VALUE;
    for (Read read : repaired) {
      assertThat(tokensOf(read).first()).isEqualTo(next);
      next = tokensOf(read).last() + 1;
    }
    assertThat(next).isEqualTo(Long.MIN_VALUE);
    assertThat(repaired).hasSize(256);
  }

  @Test
  void deadReplica_holdsBackOnlyItsOwnPartitions() {
    database =
        read -> {
          if (tokensOf(read).first() % 8 == 0) {
            throw new IllegalStateException("2 of 3 replicas");
          }
          return REPAIRED;
        };
    List<JournalEntry> written = orders(20_000);
    begin(this, 2, written);
    assertThat(stancesAfter(60)).containsOnly(BOTH);
    assertThat(repaired).hasSize((int) written.stream().filter(e -> e.token() % 8 != 0).count());
    assertThat(progress().describe()).endsWith("it repeats failed reads: 2 of 3 replicas");
    database = _ -> REPAIRED;

    assertThat(timeToReturn()).isLessThan(ofSeconds(15));
    assertThat(repairedTokens().stream().distinct().count()).isEqualTo(written.size());
  }

  @Test
  void deadDatabase_getsFewReads() {
    List<Read> failed = new ArrayList<>();
    database =
        read -> {
          failed.add(read);
          throw new IllegalStateException("no node");
        };
    begin(this, 1, orders(20_000)).stancesAfter(10);

    assertThat(failed.size()).isLessThan(10 * 2 * 2 * CONCURRENCY);
  }

  @Test
  void rowThatIsTooLarge_namesItsTable_andSparesItsNeighbours() {
    schema = _ -> table(ofDays(10), 100);
    database =
        read ->
            read.table().equals(CARD.table()) && read.range().hasToken(5)
                ? new ReadRepair.Failed<>("too large")
                : REPAIRED;
    var cards =
        IntStream.range(0, 10).mapToObj(token -> new JournalEntry(CARD.table(), KEY, token));
    begin(this, 1, Stream.concat(cards, Stream.of(ORDER)).toList());

    assertThat(stancesAfter(10)).containsOnly(BOTH);
    assertThat(repaired).hasSize(10);
    assertThat(advice().cause()).contains("bank.cards (too large, even for one row)");

    var neighbour = new JournalEntry(CARD.table(), KEY, 4);
    assertThat(stale().repair(neighbour)).isEmpty();
    stancesAfter(1);
    assertThat(stale().overlaps(neighbour)).as("after a statement has asked").isFalse();
  }

  @Test
  void delayedStatements_slowItDown() {
    begin(this, 1, orders(20_000)).stancesAfter(2);
    int unhindered = readsInFiveSeconds();
    delayed = true;
    stancesAfter(2);
    assertThat(readsInFiveSeconds()).isCloseTo(unhindered / 8, withinPercentage(20));
    delayed = false;
    stancesAfter(4);

    assertThat(readsInFiveSeconds()).isCloseTo(unhindered, withinPercentage(20));
  }

  private int readsInFiveSeconds() {
    int before = repaired.size();
    stancesAfter(5);
    return repaired.size() - before;
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void unreadableTable_isNamed_untilItIsReadableOrRepaired(boolean granted) {
    database =
        read -> read.table().equals(ORDERS) ? REPAIRED : new ReadRepair.Impossible<>("no SELECT");
    begin(this, 2, List.of(ORDER, CARD));
    assertThat(stancesAfter(40)).containsOnly(BOTH);
    assertThat(advice().cause()).contains("bank.cards (no SELECT)").doesNotContain(ORDERS);
    assertThat(advice().command()).contains("--repaired");

    if (granted) {
      database = _ -> REPAIRED;
    } else {
      first().markRepaired(first().view().outage().orElseThrow());
    }

    assertThat(stancesAfter(30)).containsOnly(HOME);
    assertThat(repairedTokens().stream().distinct())
        .isEqualTo(granted ? List.of(7L, 23L) : List.of(7L));
    assertThat(journal.isEmpty()).isTrue();
  }

  @Test
  void tableWithoutADescription_isNeitherRepairedNorReadFromBothRegions() {
    schema =
        _ -> {
          throw new IllegalStateException("no schema");
        };
    begin(this, 1, List.of(ORDER));

    assertThat(stancesAfter(10)).containsOnly(BOTH);
    assertThat(stale().isInGracePeriod(ORDERS)).isFalse();
    assertThat(obstacleFor(ORDER)).contains("latest schema");
  }

  @Test
  void expiredTable_isNeverRead_evenAfterItsGraceIsRaisedAndTheNodeRestarts() {
    schema = name -> table(name.equals(ORDERS) ? ofDays(10) : ofSeconds(5), MANY);
    begin(this, 1, Stream.concat(orders(4_000).stream(), Stream.of(CARD)).toList());
    assertThat(stale().isInGracePeriod(ORDERS)).as("before the schema is known").isFalse();
    stancesAfter(3);
    assertThat(advice().cause()).contains("bank.cards (its gc_grace_seconds", "rebuild instead");
    assertThat(advice().command()).as("while other tables are left").isEqualTo("weir status");
    assertThat(stale().isInGracePeriod(ORDERS)).isTrue();

    schema = _ -> table(ofDays(10), MANY);
    kill("eu-0");
    start("eu-0");

    assertThat(stancesAfter(100)).containsOnly(BOTH);
    assertThat(obstacleFor(CARD)).contains("gc_grace_seconds have passed");
    stancesAfter(1);
    assertThat(repaired).extracting(Read::table).containsOnly(ORDERS);
    assertThat(stale().isInGracePeriod(CARD.table())).isFalse();
    assertThat(advice().command()).contains("--repaired");
  }

  @Test
  void tableThatWaitsForTheOperator_expiresToo() {
    schema = _ -> new ReadRepair.Unrepairable("its read_repair is NONE", ofMinutes(2));
    begin(this, 1, List.of(ORDER)).stancesAfter(5);
    assertThat(advice().cause()).contains("NONE").doesNotContain("rebuild");
    stancesAfter(60);

    assertThat(advice().cause()).contains("rebuild instead");
  }

  @ParameterizedTest
  @CsvSource({"true, HOME", "false, BOTH"})
  void graceThatWouldEndFirst_isAdvisedAtOnce(boolean raised, String mode) {
    schema = _ -> table(ofMinutes(3), 1_000_000_000);
    begin(this, 1, orders(MANY)).stancesAfter(5);
    assertThat(advice().cause()).contains("gc_grace_seconds of shop.orders would pass");
    if (raised) {
      schema = _ -> table(ofDays(1), 1_000_000_000);
    }

    assertThat(stancesAfter(300)).hasToString("[" + mode + "]");
  }

  @Test
  void journalWithoutNotes_countsAsADayOld_butExpiresNoTable() {
    schema = _ -> table(Duration.ofHours(23), MANY);
    journal.keepsNotes = false;
    begin(this, 1, List.of(ORDER));
    journal.keepsNotes = true;
    assertThat(stancesAfter(40)).containsOnly(BOTH);
    assertThat(advice().cause()).contains("when the outage began").doesNotContain("rebuild");
    assertThat(repaired).isEmpty();

    schema = _ -> table(Duration.ofHours(25), MANY);

    assertThat(stancesAfter(35)).containsOnly(HOME);
  }

  @Test
  void expiredTableThatIsDropped_holdsNothingBack() {
    schema = _ -> table(ofSeconds(5), MANY);
    assertThat(begin(this, 2, List.of(ORDER)).stancesAfter(5)).containsOnly(BOTH);
    schema = _ -> new ReadRepair.Dropped();

    assertThat(stancesAfter(35)).containsOnly(HOME);
  }

  @Test
  void graceThatIsRaised_isNoticedBesideCountlessFailedReads() {
    schema = _ -> table(ofMinutes(10), 1_000_000_000);
    database =
        read -> {
          if (tokensOf(read).first() % 8 != 0) {
            throw new IllegalStateException("2 of 3 replicas");
          }
          return REPAIRED;
        };
    begin(this, 1, orders(MANY + MANY / 4)).stancesAfter(480);
    schema = _ -> table(ofDays(10), 1_000_000_000);
    stancesAfter(120);

    assertThat(progress().needRepair()).isEmpty();
  }

  @Test
  void forecast_isAboutRightAfterFiveSeconds() {
    begin(this, 4, orders(MANY)).stancesAfter(6);
    CatchUpProgress.Counts counts = progress().counts();
    assertThat(progress().describe())
        .matches("\\d+ %, [\\d,]+ partitions, [\\d,]+ left, [\\d,]+ a second, about \\d+ s");
    assertThat(advice().cause()).endsWith("The catch-up runs.");

    assertThat(counts.left()).isCloseTo(MANY - repaired.size(), withinPercentage(10));
    assertThat(counts.timeLeft().orElseThrow().toSeconds())
        .isCloseTo(timeToReturn().toSeconds(), withinPercentage(30));
  }

  @Test
  void databasesOwnRepair_isAdvisedAtOnce_ifItIsQuicker() {
    schema = _ -> table(ofDays(10), 100_000_000);
    delayed = true;
    begin(this, 1, orders(MANY)).stancesAfter(15);

    assertThat(advice().cause())
        .contains("the database's own repair perhaps 30 min", "repair shop.orders,");
    assertThat(advice().command()).contains("--repaired");
  }
}
