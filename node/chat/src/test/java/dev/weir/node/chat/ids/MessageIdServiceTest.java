package dev.weir.node.chat.ids;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.ids.MessageNamer;
import dev.weir.client.ids.WorkerLease;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class MessageIdServiceTest {

  private static final long NOW_MILLIS = 1_700_000_000_000L;

  private long nowMillis = NOW_MILLIS;
  private final HybridClock clock = new HybridClock(() -> Instant.ofEpochMilli(nowMillis));
  private final MessageNamer namer = new MessageNamer(clock, () -> 0);
  private final MessageIdService idService =
      new MessageIdService(clock, namer, Duration.ofSeconds(60));

  @BeforeEach
  void lease() {
    lease(NOW_MILLIS - 60_000, NOW_MILLIS + 60_000);
  }

  private void lease(long fromMillis, long untilMillis) {
    WorkerLease lease = new WorkerLease(3, 9, fromMillis * 1_000, untilMillis * 1_000);
    namer.hold(lease, new Deadline(Long.MAX_VALUE));
  }

  @Test
  void id_sortsAfterTheClientsObservedTime() {
    MessageId seen = MessageId.of(NOW_MILLIS + 500, 7, 510, 1_023);
    assertThat(idService.apply(seen.unixMicros())).isGreaterThan(seen);
    assertThat(idService.apply(0)).isGreaterThan(seen);
  }

  /** A client that read a message from the future must not move other clients' ids there. */
  @Test
  void clientWithAFutureClock_affectsNoOtherClient() {
    MessageId seen = MessageId.of(NOW_MILLIS + 59_000, 7, 510, 1_023);
    assertThat(idService.apply(seen.unixMicros())).isGreaterThan(seen);
    assertThat(idService.apply(0).unixMillis()).isEqualTo(NOW_MILLIS);
  }

  /** Ids generated ahead of time are not repeated when that time arrives. */
  @Test
  void futureIds_areNeverReused() {
    Set<MessageId> names = new HashSet<>();
    long aheadMicros = (NOW_MILLIS + 2_000) * 1_000 + 1;
    for (int i = 0; i < 2_000; i++) {
      assertThat(names.add(idService.apply(aheadMicros))).isTrue();
    }
    nowMillis = NOW_MILLIS + 2_000;
    for (int i = 0; i < 2_000; i++) {
      assertThat(names.add(idService.apply(1))).isTrue();
    }
  }

  /** Many appends within one millisecond keep their ids at wall time. */
  @Test
  void timeWithinAMillisecond_doesNotAdvanceIds() {
    for (int i = 0; i < 500; i++) {
      MessageId name = idService.apply(NOW_MILLIS * 1_000 + 1);
      assertThat(name.unixMillis()).isEqualTo(NOW_MILLIS);
    }
  }

  @Test
  void clockOfTheFuture_isRefused_andDoesNotDragTheNode() {
    long farMicros = (NOW_MILLIS + 61_000) * 1_000;
    assertThatThrownBy(() -> idService.apply(farMicros))
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.TIMESTAMP_IN_FUTURE))
        .hasMessageContaining("61000 ms ahead");
    assertThat(idService.apply(0).unixMillis()).isEqualTo(NOW_MILLIS);
  }

  @Test
  void withoutALease_noIdIsGenerated() {
    lease(NOW_MILLIS - 2, NOW_MILLIS - 1);
    assertThatThrownBy(() -> idService.apply(0))
        .isInstanceOfSatisfying(
            WeirException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.UNAVAILABLE));
    lease(NOW_MILLIS - 1, NOW_MILLIS + 60_000);
    assertThat(idService.apply(0).worker()).isEqualTo(9);
  }
}
