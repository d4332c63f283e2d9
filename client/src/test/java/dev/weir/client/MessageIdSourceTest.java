package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.ids.MessageNamer;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** A client without a worker lease gets its ids from two nodes alternately. */
class MessageIdSourceTest {

  private static final long NOW = 1_700_000_000_000L;
  private static final Deadline DEADLINE = new Deadline(Long.MAX_VALUE);

  private final CorrectedWallClock wall =
      new CorrectedWallClock(InstantSource.fixed(Instant.ofEpochMilli(NOW)), () -> 0);
  private final HybridClock clock = new HybridClock(wall);
  private final ObservedClock seen = new ObservedClock(clock, wall, () -> 0);
  private int leasesBegun;
  private final MessageIdSource names =
      new MessageIdSource(
          new MessageNamer(clock, () -> 0),
          seen,
          (query, deadline, callbacks) -> respond(query),
          () -> leasesBegun++);
  private final List<Long> asked = new ArrayList<>();
  private int sequence;

  /** Workers 5 and 6. Each uses the requested millisecond, unless the time is at its end. */
  private CompletableFuture<Reply> respond(Query query) {
    long seenMicros = ((Query.NameMessage) query).seenMicros();
    asked.add(seenMicros);
    long millis = (Math.max(seenMicros, NOW * 1_000) + 1) / 1_000;
    Reply named =
        new Reply.Named(MessageId.of(millis, 0, asked.size() % 2 == 0 ? 5 : 6, sequence++));
    seen.observe(new ResponseFrame(1, NOW * 1_000, named));
    return CompletableFuture.completedFuture(named);
  }

  private MessageId name() {
    return names.generateAtNode(DEADLINE, Runnable::run).join();
  }

  /** The second node has the lower number, so the request is repeated for the next millisecond. */
  @Test
  void ids_sortInTheOrderInWhichTheyWereGiven() {
    assertThat(List.of(name(), name())).isSorted();
    assertThat(asked).hasSize(3);
    assertThat(asked.get(2)).isEqualTo(NOW * 1_000 + 999);
  }

  /** A time at the end of a millisecond would make the node skip to the next one. */
  @Test
  void ownIds_areNoReasonForTheNextMillisecond() {
    name();
    assertThat(seen.seenMicros()).isEqualTo(NOW * 1_000 + 1);
  }

  /** A process that writes little must not hold a worker number for minutes. */
  @Test
  void workerNumber_isRequestedOnce_afterAFewMessages() {
    for (int i = 1; i < MessageIdSource.IDS_BEFORE_LEASE; i++) {
      name();
    }
    assertThat(leasesBegun).isZero();
    for (int i = 0; i < 20; i++) {
      name();
      assertThat(leasesBegun).isEqualTo(1);
    }
  }

  @Test
  void refusal_isTheOutcome() {
    WeirException refusal = new WeirException(ErrorCode.UNAVAILABLE, "no number");
    MessageIdSource refused =
        new MessageIdSource(
            new MessageNamer(clock, () -> 0),
            seen,
            (query, deadline, callbacks) -> CompletableFuture.failedFuture(refusal),
            () -> {});
    assertThat(refused.generateAtNode(DEADLINE, Runnable::run).handle((name, failure) -> failure))
        .isCompletedWithValue(refusal);
  }
}
