package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.ids.MessageNamer;
import dev.weir.client.ids.WorkerLease;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Deadline;
import dev.weir.messages.MessageId;
import dev.weir.node.TestScale;
import dev.weir.node.chat.ids.MessageIdService;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Ids do not drift from wall time under sustained load: 50,000 appends per second, 0.2 ms each,
 * with exact clocks. Uses only the clocks and id generators of clients and a node.
 */
class SteadyNamesTest {

  private static final long START_MILLIS = 1_700_000_000_000L;
  private static final Deadline NEVER = new Deadline(Long.MAX_VALUE);
  private static final Duration APPEND = Duration.ofNanos(200_000);
  private static final int CLIENTS = 5;
  private static final int APPENDS_AT_ONCE = 2;
  private static final long MOST_AHEAD_MILLIS = 10;

  private long nowNanos;
  private final InstantSource wall =
      new InstantSource() {
        @Override
        public long millis() {
          return START_MILLIS + nowNanos / 1_000_000;
        }

        @Override
        public Instant instant() {
          return Instant.ofEpochMilli(millis());
        }
      };

  private final HybridClock nodeClock = new HybridClock(wall);
  private final MessageIdService idService = idService();
  private long mostAheadMillis = Long.MIN_VALUE;
  private long named;

  private MessageIdService idService() {
    HybridClock names = new HybridClock(wall);
    MessageNamer namer = new MessageNamer(names, () -> nowNanos);
    MessageIdService ofNode = new MessageIdService(names, namer, Duration.ofSeconds(60));
    namer.hold(lease(0), NEVER);
    return ofNode;
  }

  private static WorkerLease lease(int worker) {
    return new WorkerLease(0, worker, START_MILLIS * 1_000, (START_MILLIS + 7_200_000) * 1_000);
  }

  /** A client, with or without a worker lease. */
  private final class Writer {
    private final CorrectedWallClock corrected = new CorrectedWallClock(wall, () -> nowNanos);
    private final HybridClock clock = new HybridClock(corrected);
    private final ObservedClock seen = new ObservedClock(clock, corrected, () -> nowNanos);
    private final MessageNamer namer = new MessageNamer(clock, () -> nowNanos);
    private final MessageIdSource names =
        new MessageIdSource(namer, seen, (query, deadline, callbacks) -> ask(query), () -> {});

    Writer(int number) {
      if (number % 2 == 1) {
        namer.hold(lease(number), NEVER);
      }
    }

    private CompletableFuture<Reply> ask(Query query) {
      Reply reply = new Reply.Named(idService.apply(((Query.NameMessage) query).seenMicros()));
      seen.observe(new ResponseFrame(1, nodeClock.latestMicros(), reply));
      return CompletableFuture.completedFuture(reply);
    }

    void name() {
      MessageId name =
          names
              .generateLocally()
              .orElseGet(() -> names.generateAtNode(NEVER, Runnable::run).join());
      mostAheadMillis = Math.max(mostAheadMillis, name.unixMillis() - wall.millis());
      named++;
    }
  }

  private void write(Duration time) {
    List<Writer> writers = new ArrayList<>();
    for (int i = 0; i < CLIENTS; i++) {
      writers.add(new Writer(i));
    }
    Reply kept = new Reply.Answered(new Acknowledged());
    for (; nowNanos < time.toNanos(); nowNanos += APPEND.toNanos()) {
      ResponseFrame answer = new ResponseFrame(1, nodeClock.latestMicros(), kept);
      for (Writer writer : writers) {
        for (int i = 0; i < APPENDS_AT_ONCE; i++) {
          writer.seen.observe(answer);
          writer.name();
        }
      }
    }
    assertThat(named).isEqualTo(50_000 * time.toSeconds());
    assertThat(mostAheadMillis).isBetween(0L, MOST_AHEAD_MILLIS);
  }

  @Test
  void tenSeconds() {
    write(Duration.ofSeconds(10));
  }

  @Test
  @Tag("simulator")
  void manyMinutes() {
    write(Duration.ofMinutes(TestScale.pick(2, 60)));
  }
}
