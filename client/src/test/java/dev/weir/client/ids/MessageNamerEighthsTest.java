package dev.weir.client.ids;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.weir.messages.Deadline;
import dev.weir.messages.MessageId;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The generator under leases of eighths, on a clock that stands still. */
class MessageNamerEighthsTest {

  private static final long NOW = 1_700_000_000_000L;
  private static final InstantSource WALL = InstantSource.fixed(Instant.ofEpochMilli(NOW));
  private static final Deadline NEVER = new Deadline(Long.MAX_VALUE);
  private static final WorkerLease LEASE =
      new WorkerLease(1, 17, (NOW - 1_000) * 1_000, (NOW + 1_000) * 1_000);

  private final MessageNamer namer = new MessageNamer(new HybridClock(WALL), () -> 0);

  private List<MessageId> next(int count) {
    return Stream.generate(() -> namer.next().orElseThrow()).limit(count).toList();
  }

  @Test
  void eighth_countsIn128Sequences_thenTakesTheNextMillisecond() {
    namer.hold(LEASE, OptionalInt.of(5), NEVER);
    List<MessageId> ids = next(500);
    assertThat(ids).isSorted().doesNotHaveDuplicates().allMatch(id -> id.sequence() / 128 == 5);
    assertThat(ids.get(0)).isEqualTo(MessageId.of(NOW, 1, 17, 640));
    assertThat(ids.get(128)).isEqualTo(MessageId.of(NOW + 1, 1, 17, 640));
  }

  @Test
  void switchesBetweenEighthsAndTheWholeNumber_keepIdsRising() {
    List<MessageId> ids = new ArrayList<>();
    for (int eighth : new int[] {-1, 7, 7, 0, -1, 3, -1}) {
      namer.hold(LEASE, eighth < 0 ? OptionalInt.empty() : OptionalInt.of(eighth), NEVER);
      List<MessageId> some = next(200);
      assertThat(some).allMatch(id -> eighth < 0 || id.sequence() / 128 == eighth);
      ids.addAll(some);
    }
    assertThat(ids).isSorted().doesNotHaveDuplicates();
  }

  @Test
  void returnedRest_startsAfterTheLastId() {
    namer.hold(LEASE, OptionalInt.of(2), NEVER);
    MessageId last = next(300).get(299);
    assertThat(namer.retire().orElseThrow().fromMicros()).isEqualTo(last.unixMicros() + 1_000);
    assertThat(namer.eighth()).hasValue(2);
  }

  /** A node's second generator counts in the upper half, which belongs to four other eighths. */
  @Test
  void splitGenerator_takesNoEighth() {
    MessageNamer unused = namer.split(new HybridClock(WALL));
    assertThatIllegalStateException().isThrownBy(() -> namer.hold(LEASE, OptionalInt.of(0), NEVER));
  }
}
