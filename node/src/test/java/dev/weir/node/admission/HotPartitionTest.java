package dev.weir.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.Get;
import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A crowd and a bystander in virtual time, with real admission control. */
class HotPartitionTest {

  private static final long HOT = -1;
  private static final Get GET = new Get(new ChannelId(1), MessageId.of(1, 0, 0, 0));
  private static final Call CALL = Call.by(new Deadline(0));

  private SimulatedDatabase database;
  private AdmissionControl admission;
  private SharedStage stages;
  private Port port = Port.CQL;
  private boolean dryRun;
  private int roundTrips = 1;
  private long coldKeys;

  HotPartitionTest() {
    database(2, 2);
  }

  private void database(int servers, double millis) {
    database = new SimulatedDatabase(servers, millis * 1e6, new SplittableRandom(1));
    admission = startNode();
    stages = new InFlightLimitHandler(admission, 4_096).then(admission);
  }

  private AdmissionControl startNode() {
    AdmissionControl node =
        AdmissionControl.withoutNativePort(
            new AdmissionLimits(4_096, true, 32, 1, 0),
            Duration.ofSeconds(2),
            new AdmissionControl.Dependencies(database::nowNanos, new Random(1), (_, _) -> {}));
    every(20, node::tick);
    return node;
  }

  private void every(double millis, Runnable task) {
    database.after(
        millis * 1e6,
        () -> {
          task.run();
          every(millis, task);
        });
  }

  /** The requests of one kind, and what became of them. */
  private final class Load {
    private final String connection;
    private final LongSupplier keys;
    private final List<Double> millis = new ArrayList<>();
    private final List<Double> refusedMillis = new ArrayList<>();
    private Supplier<CompletionStage<Object>> query =
        () -> database.handle(GET, CALL).handle((_, _) -> "any answer");
    private SharedStage node = stages;
    private int started;
    private boolean stopped;
    private boolean forwarded;
    private boolean gone;
    private long wastedNanos;
    private long timeoutNanos = 10_000_000_000L;

    /** How often admission control has asked for a request's remaining time. */
    private int looks;

    Load(String connection, LongSupplier keys) {
      this.connection = connection;
      this.keys = keys;
    }

    void ask(Consumer<Boolean> then) {
      if (stopped) {
        return;
      }
      long begun = database.nowNanos();
      var wasted = new AtomicLong();
      var work =
          new FakeWork(
              port,
              keys.getAsLong(),
              connection,
              now -> {
                looks++;
                return gone ? 0 : begun + timeoutNanos - now;
              },
              dryRun,
              roundTrips,
              forwarded,
              wasted::get);
      node.run(
          work,
          reply -> {
            started++;
            wasted.set(wastedNanos);
            if (wastedNanos == 0) {
              reply.await(query);
            } else {
              database.after(wastedNanos, () -> reply.await(query));
            }
          },
          (_, failure) -> {
            (failure == null ? millis : refusedMillis).add((database.nowNanos() - begun) / 1e6);
            then.accept(failure == null);
          });
    }

    Load closedLoop(int callers) {
      for (int i = 0; i < callers; i++) {
        ask(served -> database.after(served ? 0 : 1e9, () -> closedLoop(1)));
      }
      return this;
    }

    Load perSecond(int requests) {
      every(1_000.0 / requests, () -> ask(_ -> {}));
      return this;
    }

    double p99() {
      return millis.stream().sorted().toList().get(millis.size() * 99 / 100);
    }
  }

  private Load hot() {
    return new Load("shop", () -> HOT);
  }

  private Load cold() {
    return new Load("shop", () -> ++coldKeys);
  }

  private Load bystander(int perSecond) {
    Load load = cold().perSecond(perSecond);
    database.pass(2);
    return load;
  }

  @ParameterizedTest
  @EnumSource
  void crowd_isServedWithoutErrors_andSparesABystanderOnItsConnection(Port either) {
    port = either;
    Load bystander = bystander(200);
    double atRest = bystander.p99();

    Load crowd = hot().closedLoop(2_000);
    database.pass(10);

    assertThat(bystander.p99()).isLessThan(4 * atRest);
    assertThat(bystander.refusedMillis.size()).isZero();
    assertThat(crowd.refusedMillis.size()).isZero();
    assertThat(crowd.millis.size()).isGreaterThan(7_500);
    HeldPartition held = admission.held().getFirst();
    assertThat(held.name()).hasToString("chat.messages (-1)");
    assertThat(held.callers()).containsOnlyKeys("shop");
    assertThat(held.spared()).isBetween(1_990L, 2_010L);
    assertThat(held.meanWait().toMillis()).isBetween(2_000L, 3_000L);
  }

  @Test
  void expensiveStatements_getFewerPlacesThanCheapOnes() {
    assertThat(placesAt(0.05, 0.5)).isGreaterThan(2 * placesAt(40, 20));
  }

  private double placesAt(double millis, double seconds) {
    database(2, millis);
    bystander(5);
    hot().closedLoop(150);
    List<Integer> places = new ArrayList<>();
    every(50, () -> places.add(admission.held().getFirst().places()));
    database.pass(seconds);
    return places.stream().mapToInt(each -> each).average().orElseThrow();
  }

  /** Its latency varies widely, but not with the load. */
  @Test
  void partitionOfADistantDatabase_getsWhatItAsksFor() {
    database(1_000, 80);
    bystander(20);

    Load crowd = hot().perSecond(500);
    database.pass(30);

    assertThat(crowd.refusedMillis.size()).isZero();
    assertThat(crowd.millis.size()).isGreaterThan(14_500);
  }

  @Test
  void databaseThatTurnsSlowAtAnyLoad_soonServesABusyPartitionAgain() {
    database(1_000, 1);
    bystander(20);
    Load crowd = hot().closedLoop(100);
    database.pass(1);
    crowd.stopped = true;
    Load steady = hot().perSecond(20);
    steady.query =
        () -> {
          var answer = new CompletableFuture<Object>();
          database.after(600e6, () -> answer.complete("slow answer"));
          return answer;
        };
    steady.timeoutNanos = 2_000_000_000L;
    database.pass(18);
    steady.refusedMillis.clear();

    database.pass(10);

    assertThat(steady.refusedMillis.size()).isZero();
  }

  @Test
  void conditionsAcrossRegions_getAllSlotsThatTheyNeed() {
    database(2_000, 300);
    roundTrips = 4;
    Load conditions = cold().perSecond(1_000);

    database.pass(15);

    assertThat(conditions.refusedMillis.size()).isZero();
    assertThat(admission.waiting()).isZero();
  }

  @Test
  void partitionAlone_getsAllSlots_andMakesWayForANewcomer() {
    hot().closedLoop(3_000);
    database.pass(3);
    assertThat(admission.count()).isGreaterThanOrEqualTo(admission.limit());
    assertThat(admission.held()).isEmpty();

    Load newcomer = cold().closedLoop(1);
    database.pass(0.5);
    assertThat(newcomer.millis).isNotEmpty();

    newcomer.stopped = true;
    database.pass(3);
    assertThat(admission.count()).isGreaterThanOrEqualTo(admission.limit());
  }

  @Test
  void callersOfAHotPartition_takeTurns() {
    bystander(20);
    hot().closedLoop(2_000);

    Load modest = new Load("blog", () -> HOT).perSecond(50);
    database.pass(4);

    assertThat(modest.p99()).isLessThan(100);
  }

  @Test
  void requestsThatCannotBeServedInTime_areRefusedAtOnce_andDoNotRun() {
    Load bystander = bystander(100);
    Load crowd = hot().perSecond(2_700);
    database.pass(15);
    crowd.stopped = true;
    database.pass(2);

    assertThat(crowd.refusedMillis).isNotEmpty().allMatch(millis -> millis == 0);
    assertThat(crowd.started).isEqualTo(crowd.millis.size()).isGreaterThan(13_000);
    assertThat(crowd.millis.getLast()).as("overload shortens the queue").isLessThan(1_500);
    assertThat(bystander.refusedMillis.size()).isZero();
  }

  /** Two other nodes each drain 333 reads, whose callers then come to this owner. */
  @Test
  void crowdThatMovesToItsOwner_hasNoErrors() {
    database(2, 10);
    bystander(5);
    Load own = hot().closedLoop(333);
    Load moved = hot();
    moved.forwarded = true;
    // An early stray request must leave the handover its time.
    moved.ask(_ -> {});
    database.pass(12);
    List<Load> others = List.of(atOtherNode(333, moved), atOtherNode(333, moved));
    database.pass(30);

    assertThat(own.refusedMillis.size() + moved.refusedMillis.size()).isZero();
    assertThat(others).allMatch(other -> other.millis.size() == 333);
    assertThat(moved.millis.size()).isGreaterThan(2_000);
  }

  private Load atOtherNode(int reads, Load afterwards) {
    Load bystander = cold().perSecond(2);
    Load crowd = hot();
    crowd.node = startNode();
    bystander.node = crowd.node;
    bystander.ask(_ -> {});
    for (int i = 0; i < reads; i++) {
      crowd.ask(_ -> afterwards.closedLoop(1));
    }
    return crowd;
  }

  @Test
  void overloadFromOtherNodes_isRefusedAtOnce() {
    database(2, 10);
    Load bystander = bystander(5);
    Load crowd = hot().perSecond(450);
    crowd.forwarded = true;
    database.pass(25);

    assertThat(crowd.refusedMillis).isNotEmpty().allMatch(millis -> millis == 0);
    assertThat(crowd.millis.getLast()).isLessThan(1_500);
    assertThat(bystander.refusedMillis.size()).isZero();
  }

  @Test
  void crowdThatWaitsSixSeconds_hasNoErrors() {
    bystander(20);
    Load crowd = hot().closedLoop(6_000);

    database.pass(15);

    assertThat(crowd.refusedMillis.size()).isZero();
  }

  /** Scrollers on the native port, and searches of which the database serves 150 a second. */
  @ParameterizedTest
  @CsvSource({"NATIVE, 900, 4", "CQL, 1000, 13.3"})
  void crowdOfCostlyReads_hasNoErrors_andSparesABystander(Port either, int readers, double millis) {
    port = either;
    database(2, millis);
    Load bystander = bystander(10);
    Load crowd = hot().closedLoop(readers);
    database.pass(30);

    assertThat(crowd.refusedMillis.size() + bystander.refusedMillis.size()).isZero();
    assertThat(admission.count()).isLessThan(readers / 10);
    assertThat(bystander.p99()).isLessThan(20 * millis);
  }

  @Test
  void overload_spendsLittleOnRequestsWhoseDriversHaveGivenUp() {
    Load load = cold().perSecond(3_000);

    database.pass(15);

    assertThat(load.millis.stream().filter(millis -> millis < 2_000).count()).isGreaterThan(12_000);
  }

  @Test
  void connectionsOfACrowd_areServedInRuns_andEqually() {
    database(2, 0.1);
    bystander(20);
    StringBuilder order = new StringBuilder();
    List<Load> crowd = List.of(new Load("a", () -> HOT), new Load("b", () -> HOT));
    for (Load each : crowd) {
      var usual = each.query;
      each.query =
          () -> {
            order.append(each.connection);
            return usual.get();
          };
    }
    crowd.getFirst().closedLoop(1_000);
    crowd.getLast().closedLoop(200);

    database.pass(0.3);

    assertThat(order.toString()).contains("a".repeat(20) + "b".repeat(20));
    assertThat(crowd.getFirst().started - crowd.getLast().started).isBetween(-100, 100);
  }

  @Test
  void connectionWithABacklog_isServedBesideManyWithOneRequest() {
    bystander(20);
    for (int i = 0; i < 50; i++) {
      new Load("single-" + i, () -> HOT).closedLoop(1);
    }
    Load backlog = hot().closedLoop(20);

    database.pass(5);

    assertThat(backlog.millis.size()).isBetween(80, 1_500);
  }

  @Test
  void crowdThatWaitsLong_outlastsAPauseOfTheDatabase() {
    bystander(20);
    Load crowd = hot().closedLoop(3_000);
    database.pass(8);

    delay(crowd, 1_000, 1);
    database.pass(4);

    assertThat(crowd.refusedMillis.size()).isZero();
  }

  @Test
  void crowdThatWasRefused_isServedWhole_onceTheDatabaseRecovers() {
    bystander(20);
    Load crowd = hot().closedLoop(3_000);
    delay(crowd, 200, 8);
    database.pass(10);
    int refused = crowd.refusedMillis.size();

    database.pass(3);

    assertThat(crowd.refusedMillis.size()).isPositive().isEqualTo(refused);
  }

  /** Lets time pass while each statement of a load takes this long. */
  private void delay(Load load, double millis, double seconds) {
    var usual = load.query;
    load.query =
        () -> {
          var answer = new CompletableFuture<>();
          database.after(millis * 1e6, () -> answer.complete("any answer"));
          return answer;
        };
    database.pass(seconds);
    load.query = usual;
  }

  /** The connection gets fewer slots than a share has places, so its crowd is never held. */
  @Test
  void bystanderOnTheCrowdsConnection_passesIt_whileOtherConnectionsFillTheSlots() {
    database(2, 10);
    for (int i = 0; i < 20; i++) {
      new Load("busy-" + i, () -> ++coldKeys).closedLoop(10);
    }
    Load bystander = bystander(2);

    hot().closedLoop(100);
    database.pass(10);

    assertThat(bystander.refusedMillis).isEmpty();
    assertThat(bystander.millis).hasSizeGreaterThan(20).allMatch(millis -> millis < 1_500);
  }

  @Test
  void crowdBesideALoadThatFillsAllSlots_hasNoErrors() {
    Load many = cold().closedLoop(500);
    Load crowd = hot().closedLoop(500);
    database.pass(15);

    assertThat(many.refusedMillis.size()).isZero();
    assertThat(crowd.refusedMillis.size()).isZero();
  }

  @Test
  void burstOfStatements_exceedsTheNativeLimit_andLeavesNothingBehind() {
    database(20, 2);
    Load burst = cold().closedLoop(10_000);
    Load crowd = hot().closedLoop(100);
    burst.stopped = true;
    crowd.stopped = true;
    database.pass(65);

    assertThat(burst.millis).hasSize(10_000);
    assertThat(admission.shares() + admission.count() + admission.waiting()).isZero();
  }

  @Test
  void statementsAtAFrozenReplica_leaveTheirSlotsToOthers() {
    Load bystander = bystander(200);
    cold().perSecond(200).query = CompletableFuture::new;
    database.pass(5);

    assertThat(bystander.millis.size()).isGreaterThan(1_390);
  }

  /** Until the coordinator is left, its writes hang, and its reads are repeated after 0.5 s. */
  @Test
  void readsThatLeaveAFrozenCoordinator_lowerNoLimit() {
    Load reads = cold().perSecond(100);
    Load writes = cold().perSecond(50);
    database.pass(1);
    int before = admission.limit();

    writes.query = CompletableFuture::new;
    reads.wastedNanos = 500_000_000;
    database.pass(0.9);

    assertThat(reads.millis).anyMatch(millis -> millis > 500);
    assertThat(admission.limit()).isGreaterThanOrEqualTo(before);
  }

  /** Without a late read, the coordinator is left only after 1.25 s. */
  @Test
  void writesAtAFrozenCoordinator_blockNoneThatGoElsewhere() {
    Load writes = cold().perSecond(200);
    database.pass(1);
    Supplier<CompletionStage<Object>> healthy = writes.query;

    writes.query = CompletableFuture::new;
    database.pass(1.25);
    assertThat(writes.started - writes.millis.size()).isBetween(65, 70);
    writes.query = healthy;
    database.pass(0.75);

    assertThat(admission.waiting()).isZero();
    assertThat(writes.refusedMillis).isEmpty();
  }

  @Test
  void burstOfSlowStatements_losesItsHopelessRequestsEarly() {
    database(2, 100);
    bystander(1);
    Load crowd = hot().closedLoop(1_000);
    crowd.stopped = true;
    database.pass(5.2);

    assertThat(crowd.refusedMillis.size()).isBetween(500, 800);
  }

  @Test
  void burstOnAColdDatabase_losesNoRequest() {
    database(2, 10);
    bystander(1);
    database.cool(11, 300);
    Load crowd = hot().closedLoop(400);
    crowd.stopped = true;

    database.pass(10);

    assertThat(crowd.millis).hasSize(400);
  }

  /** A crowd of 1,000 whose statements get no answer. */
  private Load stalledCrowd() {
    bystander(20);
    Load crowd = hot();
    crowd.query = CompletableFuture::new;
    return crowd.closedLoop(1_000);
  }

  @Test
  void longQueue_isNotSearchedAtEveryTick() {
    Load crowd = stalledCrowd();
    crowd.looks = 0;

    database.pass(1);

    assertThat(crowd.looks).isLessThan(11_000);
  }

  @ParameterizedTest
  @ValueSource(ints = {50, 90, 130, 170, 210, 250})
  void shortDeadlineInALongQueue_isRefusedJustBeforeItEnds(int millis) {
    stalledCrowd();
    database.pass(0.01);
    Load hurried = hot();
    hurried.timeoutNanos = millis * 1_000_000L;

    hurried.ask(_ -> {});
    database.pass(0.4);

    assertThat(hurried.refusedMillis.getFirst()).isBetween(millis - 25.0, millis - 5.0);
  }

  @Test
  void crowdThatHasLeft_freesItsQueueSoon() {
    stalledCrowd().gone = true;

    database.pass(0.15);

    assertThat(admission.waiting()).isZero();
  }

  @Test
  void dryRun_onlyCounts() {
    dryRun = true;
    bystander(20);

    Load crowd = hot().closedLoop(100);

    assertThat(crowd.started).isEqualTo(100);
    assertThat(admission.count()).isZero();
    assertThat(admission.held().getFirst().held()).isEqualTo(96);
  }
}
