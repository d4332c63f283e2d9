package dev.weir.node.chat.store.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.EighthGrant;
import dev.weir.client.ids.Grant;
import dev.weir.client.ids.WorkerLease;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.chat.store.memory.InMemoryLeases;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Eighths beside whole numbers, in virtual time. */
final class EighthLeasesTest {

  private static final Duration LIFE = Duration.ofMinutes(5);
  private static final long START_MILLIS = 1_700_000_000_000L;
  private static final Deadline NEVER = new Deadline(Long.MAX_VALUE);
  private static final OptionalInt NONE = OptionalInt.empty();

  private final SplittableRandom holders = new SplittableRandom(1);
  private final long[] skewMillis = new long[100];
  private long nowMillis;

  private WorkerLeases node(LeaseTable table, int number, Duration life) {
    return new WorkerLeases(
        table,
        3,
        life,
        () -> Instant.ofEpochMilli(START_MILLIS + nowMillis + skewMillis[number]),
        () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
  }

  private UUID holder() {
    return new UUID(holders.nextLong(), holders.nextLong());
  }

  private static <T> T now(CompletionStage<T> stage) {
    assertThat(stage.toCompletableFuture()).isCompleted();
    return stage.toCompletableFuture().join();
  }

  private static ErrorCode refusal(CompletionStage<?> stage) {
    return WeirException.of(stage.toCompletableFuture().exceptionNow()).code();
  }

  private static EighthGrant renew(WorkerLeases node, UUID holder, EighthGrant kept) {
    OptionalInt worker = OptionalInt.of(kept.lease().worker());
    return now(node.leaseEighth(holder, worker, OptionalInt.of(kept.eighth()), NEVER));
  }

  private static int slot(EighthGrant grant) {
    return LeaseSlots.of(grant.lease().worker(), grant.eighth());
  }

  private static void fillAllBut(int free, LeaseTable table) {
    for (int worker = free; worker < 511; worker++) {
      var _ = table.insert(worker, new LeaseRow(new UUID(0, 0), 0, Long.MAX_VALUE), Call.by(NEVER));
    }
  }

  @Test
  void clientsGetEveryEighth_exceptThoseOfTheNodesNumbers() {
    WorkerLeases node = node(new InMemoryLeases(), 0, LIFE);
    Set<Integer> slots = new HashSet<>();
    for (int i = 0; i < 447 * 8; i++) {
      slots.add(slot(now(node.leaseEighth(holder(), NONE, NONE, NEVER))));
    }
    assertThat(slots).hasSize(447 * 8);
    OptionalInt reserved = OptionalInt.of(500);
    assertThat(refusal(node.leaseEighth(holder(), reserved, OptionalInt.of(0), NEVER)))
        .isEqualTo(ErrorCode.WORKERS_EXHAUSTED);
    assertThat(refusal(node.lease(holder(), NONE, NEVER))).isEqualTo(ErrorCode.WORKERS_EXHAUSTED);
    assertThat(now(node.leaseForNode(holder(), NONE, NEVER)).lease().worker()).isBetween(447, 510);
  }

  /** A hundred start at once, every three seconds. A fifth of the responses is lost. */
  @Test
  @Tag("simulator")
  void startersAtAHundredNodes_arePackedIntoFewNumbers() {
    UnreliableLeases table = new UnreliableLeases(new SplittableRandom(2));
    List<WorkerLeases> nodes = IntStream.range(0, 100).mapToObj(i -> node(table, i, LIFE)).toList();
    List<EighthGrant> grants = new ArrayList<>();
    for (; nowMillis < 60_000; nowMillis += 3_000) {
      nodes.forEach(node -> leaseUntilGranted(node, holder(), grants));
      for (int step = 0; step < 20_000; step++) {
        table.step();
      }
    }
    assertThat(grants.stream().map(EighthLeasesTest::slot)).hasSize(2_000).doesNotHaveDuplicates();
    assertThat(grants.stream().map(grant -> grant.lease().worker()).distinct())
        .hasSizeBetween(250, 330);
  }

  private static void leaseUntilGranted(WorkerLeases node, UUID holder, List<EighthGrant> grants) {
    var _ =
        node.leaseEighth(holder, NONE, NONE, NEVER)
            .whenComplete((grant, failure) -> {
              if (failure == null) {
                grants.add(grant);
              } else {
                leaseUntilGranted(node, holder, grants);
              }
            });
  }

  @Test
  void numberIsWholeAgain_sixMinutesAfterItsLastRenewal() {
    LeaseTable table = new InMemoryLeases();
    fillAllBut(1, table);
    UUID holder = holder();
    EighthGrant first = now(node(table, 0, LIFE).leaseEighth(holder, NONE, NONE, NEVER));
    nowMillis = 150_000;
    EighthGrant renewed = renew(node(table, 1, LIFE), holder, first);
    assertThat(slot(renewed)).isEqualTo(slot(first));
    assertThat(renewed.left()).isEqualTo(LIFE);

    nowMillis += Duration.ofMinutes(6).toMillis() - 1;
    assertThat(refusal(node(table, 2, LIFE).lease(holder(), NONE, NEVER)))
        .isEqualTo(ErrorCode.WORKERS_EXHAUSTED);
    nowMillis++;
    assertThat(now(node(table, 2, LIFE).lease(holder(), NONE, NEVER)).lease().worker()).isZero();
  }

  /** The node's cached row must keep the start that the renewal left in the table. */
  @Test
  void leaseThatThisNodeRenewed_isFreeOnceItIsGivenBack() {
    LeaseTable table = new InMemoryLeases();
    fillAllBut(1, table);
    WorkerLeases node = node(table, 0, LIFE);
    UUID holder = holder();
    now(node.lease(holder, NONE, NEVER));
    nowMillis = 150_000;
    WorkerLease renewed = now(node.lease(holder, OptionalInt.of(0), NEVER)).lease();
    now(node.end(holder, renewed, NEVER));
    assertThat(now(node.lease(holder(), NONE, NEVER)).lease().worker()).isZero();
  }

  /** Otherwise the ids of a slower node's client would have future timestamps. */
  @Test
  void numberThatAFastNodeDivided_isLeftAloneUntilItsStart() {
    LeaseTable table = new InMemoryLeases();
    skewMillis[0] = 30_000;
    EighthGrant fast = now(node(table, 0, LIFE).leaseEighth(holder(), NONE, NONE, NEVER));
    EighthGrant exact = now(node(table, 1, LIFE).leaseEighth(holder(), NONE, NONE, NEVER));
    assertThat(exact.lease().worker()).isNotEqualTo(fast.lease().worker());
    assertThat(exact.lease().fromMicros()).isEqualTo(START_MILLIS * 1_000);
  }

  /** The eighth's row keeps its start, although a whole lease lies between. */
  @Test
  void eighthThatLapsed_isNotGrantedForThePast() {
    LeaseTable table = new InMemoryLeases();
    fillAllBut(1, table);
    UUID holder = holder();
    EighthGrant first = now(node(table, 0, LIFE).leaseEighth(holder, NONE, NONE, NEVER));
    nowMillis = Duration.ofMinutes(6).toMillis();
    WorkerLease whole = now(node(table, 0, LIFE).lease(holder(), NONE, NEVER)).lease();
    nowMillis = Duration.ofMinutes(12).toMillis();
    renew(node(table, 0, LIFE.multipliedBy(2)), holder, first);
    assertThat(renew(node(table, 0, LIFE), holder, first).lease().fromMicros())
        .isGreaterThanOrEqualTo(whole.untilMicros());
  }

  @Test
  void holderOfDividedNumbers_isRefusedToCallers() {
    WorkerLeases node = node(new InMemoryLeases(), 0, LIFE);
    WorkerLease lease = now(node.leaseEighth(holder(), NONE, NONE, NEVER)).lease();
    assertThat(refusal(node.end(LeaseRow.DIVIDED, lease, NEVER)))
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
    assertThat(refusal(node.lease(LeaseRow.DIVIDED, OptionalInt.of(lease.worker()), NEVER)))
        .isEqualTo(ErrorCode.INVALID_ARGUMENT);
  }

  /** A process with all the grants that it may have used. */
  private final class Holder {
    private final UUID id = holder();
    private final List<Grant> grants = new ArrayList<>();

    /** Its ids have timestamps before this. */
    private long endMicros = Long.MAX_VALUE;

    void lease(WorkerLeases node, boolean eighth) {
      Optional<Grant> last = grants.stream().reduce((before, after) -> after);
      OptionalInt kept = last.map(held -> OptionalInt.of(held.lease().worker())).orElse(NONE);
      OptionalInt keptEighth =
          last.orElse(null) instanceof EighthGrant part ? OptionalInt.of(part.eighth()) : NONE;
      CompletionStage<? extends Grant> grant =
          eighth ? node.leaseEighth(id, kept, keptEighth, NEVER) : node.lease(id, kept, NEVER);
      var _ = grant.thenAccept(grants::add);
    }

    /** A node that predates eighths reads every release as one of a whole number. */
    void release(WorkerLeases node, boolean knowsEighths, SplittableRandom random) {
      if (!grants.isEmpty()) {
        WorkerLease last = grants.getLast().lease();
        endMicros = random.nextLong(last.fromMicros(), last.untilMicros());
        WorkerLease rest = new WorkerLease(3, last.worker(), endMicros, last.untilMicros());
        var _ =
            knowsEighths && grants.getLast() instanceof EighthGrant part
                ? node.endEighth(id, rest, part.eighth(), NEVER)
                : node.end(id, rest, NEVER);
      }
    }
  }

  /** The period in which a holder may have used one eighth, alone or as part of a whole number. */
  private record Use(UUID holder, int slot, long fromMicros, long untilMicros) {}

  /**
   * Clocks jump by more than a lease, changes arrive late, and responses get lost. Phases in which
   * all nodes grant only whole numbers stand for rollbacks.
   */
  @ParameterizedTest
  @ValueSource(longs = {1, 2})
  void whateverClocksAndNetworksDo_noEighthHasTwoHolders(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    UnreliableLeases table = new UnreliableLeases(random);
    fillAllBut(3, table);
    IntStream.range(0, 2_000).forEach(_ -> table.step());
    List<WorkerLeases> nodes =
        IntStream.range(0, 4).mapToObj(i -> node(table, i, Duration.ofSeconds(1 + i))).toList();
    List<Holder> all = new ArrayList<>();
    Holder[] live = new Holder[12];
    for (int step = 0; step < 40_000; step++) {
      table.step();
      nowMillis += random.nextInt(10);
      if (random.nextInt(500) == 0) {
        skewMillis[random.nextInt(nodes.size())] = random.nextInt(-3_000, 3_000);
      }
      if (random.nextInt(12) == 0) {
        int at = random.nextInt(live.length);
        if (live[at] == null || live[at].endMicros < Long.MAX_VALUE || random.nextInt(10) == 0) {
          live[at] = new Holder();
          all.add(live[at]);
        }
        boolean eighths = step / 4_000 % 2 == 0 && random.nextInt(4) > 0;
        WorkerLeases node = nodes.get(random.nextInt(nodes.size()));
        if (random.nextInt(10) == 0) {
          live[at].release(node, eighths, random);
        } else {
          live[at].lease(node, eighths);
        }
      }
    }
    List<Grant> grants = all.stream().flatMap(holder -> holder.grants.stream()).toList();
    assertThat(grants).filteredOn(EighthGrant.class::isInstance).hasSizeGreaterThan(200);
    assertThat(grants).filteredOn(grant -> !(grant instanceof EighthGrant)).hasSizeGreaterThan(50);
    assertNoOverlap(all);
  }

  private static void assertNoOverlap(List<Holder> all) {
    List<Use> uses = new ArrayList<>();
    for (Holder holder : all) {
      for (Grant grant : holder.grants) {
        WorkerLease lease = grant.lease();
        long until = Math.min(lease.untilMicros(), holder.endMicros);
        IntStream.range(0, 8)
            .filter(eighth -> !(grant instanceof EighthGrant part) || part.eighth() == eighth)
            .filter(_ -> lease.fromMicros() < until)
            .map(eighth -> LeaseSlots.of(lease.worker(), eighth))
            .forEach(slot -> uses.add(new Use(holder.id, slot, lease.fromMicros(), until)));
      }
    }
    for (Use one : uses) {
      for (Use other : uses) {
        if (one.slot == other.slot
            && one.fromMicros < other.untilMicros
            && other.fromMicros < one.untilMicros
            && !one.holder.equals(other.holder)) {
          throw new AssertionError("%s and %s".formatted(one, other));
        }
      }
    }
  }
}
