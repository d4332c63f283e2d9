package dev.weir.node.chat.store.lease;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.WorkerLease;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Leases in virtual time, with clock skew and jumps, delayed changes and lost responses. */
final class WorkerLeasesTest {

  private static final Duration LIFE = Duration.ofMillis(1_000);
  private static final long START_MILLIS = 1_700_000_000_000L;
  private static final int NODES = 4;
  private static final int HOLDERS = 40;
  private static final UUID NO_HOLDER = new UUID(0, 0);
  private static final Deadline NEVER = new Deadline(Long.MAX_VALUE);

  private static final RandomGenerator NEVER_ZERO = () -> 2L << Integer.SIZE;

  private record Held(UUID holder, WorkerLease lease) {

    /** The part of the lease before its release. */
    Optional<Held> until(long endMicros) {
      return lease.fromMicros() >= endMicros
          ? Optional.empty()
          : Optional.of(
              new Held(
                  holder,
                  new WorkerLease(
                      lease.region(),
                      lease.worker(),
                      lease.fromMicros(),
                      Math.min(lease.untilMicros(), endMicros))));
    }
  }

  private final Map<Integer, List<Held>> history = new HashMap<>();
  private final Map<Integer, OptionalInt> kept = new HashMap<>();
  private final Map<Integer, UUID> holders = new HashMap<>();
  private final Set<UUID> retired = new HashSet<>();
  private final long[] skewMillis = new long[NODES];
  private long nowMillis;
  private int granted;
  private int givenBack;

  /** Occupies all but a few numbers permanently, to force contention. */
  private static void fillAllBut(int free, UnreliableLeases table) {
    for (int worker = free; worker < 511; worker++) {
      var _ =
          table.insert(
              worker, new LeaseRow(NO_HOLDER, 0, Long.MAX_VALUE), Call.by(new Deadline(0)));
    }
    for (int i = 0; i < 10_000; i++) {
      table.step();
    }
  }

  @ParameterizedTest
  @ValueSource(longs = {1, 2, 3, 4, 5, 6, 7, 8})
  @Tag("simulator")
  @Tag("core")
  void whateverClocksAndNetworksDo_leasesOfANumberNeverOverlap(long seed) {
    SplittableRandom random = new SplittableRandom(seed);
    UnreliableLeases table = new UnreliableLeases(random);
    fillAllBut(5, table);
    List<WorkerLeases> nodes = new ArrayList<>();
    for (int i = 0; i < NODES; i++) {
      int node = i;
      nodes.add(
          new WorkerLeases(
              table,
              3,
              // As while a change of limits.clock-drift is rolled out.
              LIFE.multipliedBy(1 + i),
              () -> Instant.ofEpochMilli(START_MILLIS + nowMillis + skewMillis[node]),
              () -> TimeUnit.MILLISECONDS.toNanos(nowMillis)));
    }
    for (int step = 0; step < 40_000; step++) {
      table.step();
      if (random.nextInt(3) == 0) {
        nowMillis += random.nextInt(20);
      }
      if (random.nextInt(500) == 0) {
        skewMillis[random.nextInt(NODES)] = random.nextInt(-5_000, 5_000);
      }
      if (random.nextInt(4) == 0) {
        execute(nodes.get(random.nextInt(NODES)), random.nextInt(HOLDERS), random);
      }
      if (random.nextInt(40) == 0) {
        giveBack(nodes.get(random.nextInt(NODES)), random.nextInt(HOLDERS), random);
      }
    }
    assertThat(granted).isGreaterThan(500);
    assertThat(givenBack).isGreaterThan(50);
    history.values().forEach(WorkerLeasesTest::assertNoOverlap);
  }

  /** The node's cached row predates the renewal. */
  @Test
  void numberThatAnotherNodeRenewed_isFreeOnceItIsGivenBack() {
    UnreliableLeases table = new UnreliableLeases(NEVER_ZERO);
    fillAllBut(1, table);
    WorkerLeases first = node(table);
    WorkerLeases second = node(table);
    UUID holder = new UUID(1, 1);
    WorkerLease lease = done(table, first.lease(holder, OptionalInt.empty(), NEVER)).lease();
    nowMillis = 600;
    WorkerLease renewed =
        done(table, second.lease(holder, OptionalInt.of(lease.worker()), NEVER)).lease();
    nowMillis = 1_200;
    long end = (START_MILLIS + nowMillis) * 1_000;
    WorkerLease rest = new WorkerLease(3, lease.worker(), end, renewed.untilMicros());

    var _ = done(table, first.end(holder, rest, NEVER));

    nowMillis++;
    assertThat(done(table, first.lease(new UUID(2, 2), OptionalInt.empty(), NEVER)).lease())
        .isNotNull();
  }

  /** A full scan could fail, because some replicas are down. */
  @Test
  void firstLease_readsNoTable_andAvoidsDeadReplicas() {
    UnreliableLeases table = new UnreliableLeases(NEVER_ZERO);
    LeaseTable half = new PartlyUnavailableLeases(table);
    for (int i = 1; i <= 100; i++) {
      WorkerLease lease =
          done(table, node(half).lease(new UUID(0, i), OptionalInt.empty(), NEVER)).lease();
      assertThat(lease.worker()).isOdd();
    }
  }

  /** Otherwise each answer that is lost would use up a number. */
  @Test
  void holderWhoseAnswerWasLost_getsTheSameNumberFromAnyNode() {
    UnreliableLeases table = new UnreliableLeases(NEVER_ZERO);
    UUID holder = new UUID(7, 7);
    WorkerLease lost = done(table, node(table).lease(holder, OptionalInt.empty(), NEVER)).lease();
    assertThat(done(table, node(table).lease(holder, OptionalInt.empty(), NEVER)).lease().worker())
        .isEqualTo(lost.worker());
  }

  private WorkerLeases node(LeaseTable table) {
    return new WorkerLeases(
        table,
        3,
        LIFE,
        () -> Instant.ofEpochMilli(START_MILLIS + nowMillis),
        () -> TimeUnit.MILLISECONDS.toNanos(nowMillis));
  }

  private static <T> T done(UnreliableLeases table, CompletionStage<T> work) {
    for (int i = 0; i < 1_000; i++) {
      table.step();
    }
    return work.toCompletableFuture().getNow(null);
  }

  /** The holder releases its lease part-way through. */
  private void giveBack(WorkerLeases node, int number, SplittableRandom random) {
    UUID holder = holders.getOrDefault(number, NO_HOLDER);
    int worker = kept.getOrDefault(number, OptionalInt.empty()).orElse(0);
    List<Held> leases = history.getOrDefault(worker, List.of());
    Optional<Held> latest =
        leases.stream().filter(held -> held.holder.equals(holder)).reduce((before, after) -> after);
    if (latest.isEmpty()) {
      return;
    }
    WorkerLease last = latest.get().lease;
    long endMicros = random.nextLong(last.fromMicros(), last.untilMicros());
    history.put(
        worker,
        leases.stream()
            .flatMap(held ->
                held.holder.equals(holder) ? held.until(endMicros).stream() : Stream.of(held))
            .collect(Collectors.toCollection(ArrayList::new)));
    retired.add(holder);
    holders.remove(number);
    kept.remove(number);
    givenBack++;
    WorkerLease rest = new WorkerLease(3, worker, endMicros, last.untilMicros());
    var _ = node.end(holder, rest, new Deadline(Long.MAX_VALUE));
  }

  private void execute(WorkerLeases node, int number, SplittableRandom random) {
    if (random.nextInt(10) == 0) {
      // Killed and started again: another holder.
      holders.remove(number);
      kept.remove(number);
    } else if (random.nextInt(10) == 0) {
      kept.remove(number);
    }
    UUID holder =
        holders.computeIfAbsent(number, n -> new UUID(random.nextLong(), random.nextLong()));
    var _ =
        node.lease(
                holder,
                kept.getOrDefault(number, OptionalInt.empty()),
                new Deadline(Long.MAX_VALUE))
            .whenComplete((grant, failure) -> {
              if (failure == null && !retired.contains(holder)) {
                granted++;
                int worker = grant.lease().worker();
                kept.put(number, OptionalInt.of(worker));
                history
                    .computeIfAbsent(worker, w -> new ArrayList<>())
                    .add(new Held(holder, grant.lease()));
              } else if (failure != null) {
                assertThat(WeirException.of(failure).code())
                    .isIn(
                        ErrorCode.WORKERS_EXHAUSTED,
                        ErrorCode.OVERLOADED,
                        ErrorCode.OUTCOME_UNKNOWN);
              }
            });
  }

  private static void assertNoOverlap(List<Held> leases) {
    for (Held one : leases) {
      for (Held other : leases) {
        if (!one.holder.equals(other.holder)
            && one.lease.fromMicros() < other.lease.untilMicros()
            && other.lease.fromMicros() < one.lease.untilMicros()) {
          throw new AssertionError("%s and %s".formatted(one, other));
        }
      }
    }
  }

  @Test
  void leaseDuration_allowsForClockSkew() {
    assertThat(WorkerLeases.life(Duration.ofSeconds(1))).isEqualTo(Duration.ofMinutes(5));
    assertThat(WorkerLeases.life(Duration.ofMinutes(10))).isEqualTo(Duration.ofMinutes(40));
  }
}
