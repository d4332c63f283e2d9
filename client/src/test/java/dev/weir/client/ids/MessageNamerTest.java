package dev.weir.client.ids;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Body;
import dev.weir.messages.Deadline;
import dev.weir.messages.Edit;
import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MessageNamerTest {

  private static final long NOW = 1_700_000_000_000L;

  private static final long NOW_MICROS = NOW * 1_000;
  private static final Deadline NEVER = new Deadline(Long.MAX_VALUE);

  private long wallMillis = NOW;
  private long ticks;
  private final HybridClock clock = new HybridClock(() -> Instant.ofEpochMilli(wallMillis));
  private final MessageNamer namer = new MessageNamer(clock, () -> ticks);

  @BeforeEach
  void lease() {
    hold(17, NOW_MICROS - 60_000_000, NOW_MICROS + 60_000_000);
  }

  private void hold(int worker, long fromMicros, long untilMicros) {
    namer.hold(new WorkerLease(3, worker, fromMicros, untilMicros), NEVER);
  }

  private MessageId name() {
    return namer.next().orElseThrow();
  }

  @Test
  void id_carriesTimeAndWorker() {
    MessageId id = name();
    assertThat(id).isEqualTo(MessageId.of(NOW, 3, 17, 0));
    assertThat(name()).isEqualTo(MessageId.of(NOW, 3, 17, 1));
  }

  @Test
  void ids_beyondAMillisecondsWorth_pushTheClockOn() {
    MessageId last = name();
    for (int i = 1; i < 10_000; i++) {
      MessageId next = name();
      assertThat(next).isGreaterThan(last);
      assertThat(next.region()).isEqualTo(3);
      assertThat(next.worker()).isEqualTo(17);
      last = next;
    }
    assertThat(last.unixMillis()).isBetween(NOW + 9, NOW + 10);
    assertThat(clock.nextMicros()).isGreaterThan(last.unixMicros());
  }

  @Test
  void id_sortsAfterTheObservedTime() {
    MessageId read = MessageId.of(NOW + 5_000, 7, 510, 1_023);
    clock.observe(read);
    assertThat(name()).isGreaterThan(read);
  }

  @Test
  void id_sortsAfterAReadMessage_ofTheSameMillisecond() {
    MessageId lower = MessageId.of(NOW, 3, 16, 1_023);
    clock.observeRead(lower);
    assertThat(name()).isEqualTo(MessageId.of(NOW, 3, 17, 0));
    MessageId greater = MessageId.of(NOW, 3, 18, 0);
    clock.observeRead(greater);
    assertThat(name()).isEqualTo(MessageId.of(NOW + 1, 3, 17, 0));
  }

  /** Skipping a millisecond for each own message read would push ids into the future. */
  @Test
  void ownMessagesThatAreRead_doNotPushTheIdsOn() {
    for (int i = 0; i < 500; i++) {
      clock.observeRead(name());
    }
    assertThat(name().unixMillis()).isEqualTo(NOW);
  }

  @Test
  void splitGenerators_shareTheLease_butNoId() {
    HybridClock ahead = new HybridClock(() -> Instant.ofEpochMilli(wallMillis));
    MessageNamer one = new MessageNamer(clock, () -> ticks);
    MessageNamer other = one.split(ahead);
    one.hold(new WorkerLease(3, 17, NOW_MICROS - 60_000_000, NOW_MICROS + 60_000_000), NEVER);
    Set<MessageId> names = new HashSet<>();
    for (int i = 0; i < 5_000; i++) {
      assertThat(names.add(one.next().orElseThrow())).isTrue();
      assertThat(names.add(other.next().orElseThrow())).isTrue();
    }
  }

  @Test
  void retiredGenerator_stops_andReportsTheUnusedLease() {
    clock.observe(NOW_MICROS + 5_000);
    MessageId last = name();
    WorkerLease rest = namer.retire().orElseThrow();
    assertThat(rest)
        .isEqualTo(new WorkerLease(3, 17, last.unixMicros() + 1_000, NOW_MICROS + 60_000_000));
    assertThat(namer.next()).isEmpty();
    hold(17, NOW_MICROS, NOW_MICROS + 90_000_000);
    assertThat(namer.next()).isEmpty();
    assertThat(namer.retire()).isEmpty();
  }

  @Test
  void retiredBeforeItsFirstId_returnsTheWholeLease() {
    assertThat(namer.retire())
        .contains(new WorkerLease(3, 17, NOW_MICROS - 60_000_000, NOW_MICROS + 60_000_000));
  }

  @Test
  void retiredHalves_reportTheLeaseThatNeitherUsed() {
    MessageNamer one = new MessageNamer(clock, () -> ticks);
    HybridClock ahead = new HybridClock(() -> Instant.ofEpochMilli(NOW + 2_000));
    MessageNamer other = one.split(ahead);
    one.hold(new WorkerLease(3, 17, NOW_MICROS - 60_000_000, NOW_MICROS + 60_000_000), NEVER);
    assertThat(one.next()).isPresent();
    long latestMicros = other.next().orElseThrow().unixMicros();
    assertThat(one.retire().orElseThrow().fromMicros()).isEqualTo(latestMicros + 1_000);
    assertThat(other.next()).isEmpty();
  }

  @Test
  void editOfANewMessage_isLaterThanIt() {
    MessageId id = name();
    long atMicros = clock.nextMicros();
    assertThat(new Edit(new ChannelId(1), id, Body.of(""), atMicros)).isNotNull();
  }

  @Test
  void ids_areUniqueUnderThreads() throws Exception {
    int threads = 4;
    int each = 25_000;
    ExecutorService executor = Executors.newFixedThreadPool(threads);
    try {
      Callable<Set<MessageId>> task =
          () -> {
            Set<MessageId> names = new HashSet<>();
            for (int i = 0; i < each; i++) {
              names.add(name());
            }
            return names;
          };
      List<Callable<Set<MessageId>>> tasks =
          IntStream.range(0, threads).mapToObj(i -> task).toList();
      Set<MessageId> all = new HashSet<>();
      for (Future<Set<MessageId>> names : executor.invokeAll(tasks)) {
        all.addAll(names.get());
      }
      assertThat(all).hasSize(threads * each);
    } finally {
      executor.shutdownNow();
    }
  }

  @Test
  void withoutALease_noIdIsGenerated() {
    assertThat(new MessageNamer(clock, () -> ticks).next()).isEmpty();
  }

  @Test
  void noId_hasATimestampAtOrAfterTheLeasesEnd() {
    hold(17, NOW_MICROS, NOW_MICROS + 10_000);
    wallMillis = NOW + 9;
    assertThat(name().unixMicros()).isEqualTo(NOW_MICROS + 9_000);
    wallMillis = NOW + 10;
    assertThat(namer.next()).isEmpty();
    hold(17, NOW_MICROS + 10_000, NOW_MICROS + 20_000);
    assertThat(name().unixMillis()).isGreaterThanOrEqualTo(NOW + 10);
  }

  @Test
  void fastClock_generatesNoIdBeyondTheLease() {
    hold(17, NOW_MICROS, NOW_MICROS + 10_000);
    clock.observe(NOW_MICROS + 9_999);
    assertThat(namer.next()).isEmpty();
  }

  @Test
  void rushOfIds_doesNotRunBeyondTheLease() {
    hold(17, NOW_MICROS - 1_000, NOW_MICROS + 2_000);
    int count = 0;
    Optional<MessageId> name = namer.next();
    while (name.isPresent()) {
      assertThat(name.get().unixMicros()).isLessThan(NOW_MICROS + 2_000);
      count++;
      name = namer.next();
    }
    assertThat(count).isBetween(1_024, 2_048);
  }

  @Test
  void clockThatRunsBehind_isPulledIntoTheLease() {
    hold(17, NOW_MICROS + 5_000_300, NOW_MICROS + 60_000_000);
    assertThat(name().unixMicros()).isGreaterThanOrEqualTo(NOW_MICROS + 5_000_300);
  }

  /** Even if the wall clock stopped during a suspension, or was set back. */
  @Test
  void leaseThatIsOverOnTheTicker_generatesNoId() {
    namer.hold(
        new WorkerLease(3, 17, NOW_MICROS, NOW_MICROS + 60_000_000), new Deadline(ticks + 100));
    ticks += 99;
    assertThat(namer.next()).isPresent();
    ticks += 1;
    assertThat(namer.next()).isEmpty();
    assertThat(namer.lease()).isEmpty();
  }

  /** Even if the ticker stopped while the machine slept. */
  @Test
  void leaseThatIsOverOnTheWallClock_generatesNoId() {
    wallMillis = NOW + 60_000;
    assertThat(namer.next()).isEmpty();
  }

  @Test
  void nextLeaseOfTheSameWorker_repeatsNoId() {
    Set<MessageId> names = new HashSet<>();
    for (int lease = 0; lease < 100; lease++) {
      hold(17, NOW_MICROS - 60_000_000, NOW_MICROS + 60_000_000);
      for (int i = 0; i < 10; i++) {
        assertThat(names.add(name())).isTrue();
      }
    }
  }

  @Test
  void nextLeaseOfAnotherNumber_sortsAfterTheOneBefore() {
    MessageId before = name();
    hold(2, NOW_MICROS - 60_000_000, NOW_MICROS + 60_000_000);
    MessageId after = name();
    assertThat(after).isGreaterThan(before);
    assertThat(after.worker()).isEqualTo(2);
  }
}
