package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.client.transport.Ground;
import dev.weir.client.transport.SystemPlatform;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The client survives any failure on its event loop. */
@Timeout(60)
class FailedTurnTest extends ClientFixture {

  private static final int SMALL_STACK = 256 << 10;

  /** Callers send at every depth, up to the end of their stacks. */
  @Test
  void stackOverflowInACaller_affectsNoOtherCaller() throws Exception {
    FakeNode node = node(FakeNode.ACKNOWLEDGE);
    WeirClient client = connect(node);
    AtomicInteger overflows = new AtomicInteger();
    for (int i = 0; i < 50; i++) {
      Thread caller =
          new Thread(null, () -> askEverDeeper(client, overflows), "endless", SMALL_STACK);
      caller.setUncaughtExceptionHandler((thread, failure) -> {});
      caller.start();
      caller.join();
      assertThat(answer(send(client, i))).as("after %d overflows", i + 1).isNotNull();
    }
    assertThat(overflows).hasValue(50);
    await().untilAsserted(() -> assertThat(client.inFlight()).isZero());
  }

  private static void askEverDeeper(WeirClient client, AtomicInteger overflows) {
    try {
      goDown(client, 1);
    } catch (StackOverflowError e) {
      overflows.incrementAndGet();
    }
  }

  @SuppressWarnings("InfiniteRecursion")
  private static void goDown(WeirClient client, int depth) {
    if (depth % 7 == 0) {
      CompletableFuture<Acknowledged> unused = send(client, depth);
    }
    goDown(client, depth + 1);
  }

  /** The credentials supplier fails on the event loop. */
  @Test
  void pendingRequest_isSentAgain_overNewConnections() throws Exception {
    AtomicBoolean fails = new AtomicBoolean();
    FakeNode node = node(FakeNode.SILENCE);
    WeirClient client =
        connect(
            config(node)
                .withCredentials(() -> {
                  if (fails.compareAndSet(true, false)) {
                    throw new StackOverflowError("a supplier's endless recursion");
                  }
                  return Payload.of((byte) 1);
                }));
    CompletableFuture<Acknowledged> underWay = send(client, 7);
    await().until(() -> node.requests().size() == 1);
    node.script(FakeNode.ACKNOWLEDGE);

    fails.set(true);

    assertThat(answer(underWay)).isNotNull();
    assertThat(node.requests()).hasSize(2);
    assertThat(node.peers()).hasSize(2);
    assertThat(client.inFlight()).isZero();
  }

  /** Every restart fails too, for example for lack of memory. */
  @Test
  void requests_endByTheirDeadlines_whileTheClientCannotRestart() throws Exception {
    FakeNode node = node(FakeNode.SILENCE);
    Exhausted platform = new Exhausted(SystemPlatform.withSecureRandom());
    WeirClient client =
        closing(
            WeirClient.on(
                config(node)
                    .withCredentials(() -> {
                      platform.requireMemory();
                      return Payload.of((byte) 1);
                    }),
                platform));
    CompletableFuture<Acknowledged> underWay = send(client, append(1), Duration.ofSeconds(2));
    await().until(() -> node.requests().size() == 1);
    platform.exhausted = true;
    await().dontCatchUncaughtExceptions().until(() -> platform.refused.get() > 1);

    CompletableFuture<Acknowledged> later = send(client, append(2), Duration.ofMillis(100));

    assertThat(failure(later))
        .hasMessageContaining("kept failing")
        .hasMessageContaining("no memory left")
        .returns(ErrorCode.DEADLINE_EXCEEDED, WeirException::code);
    assertThat(failure(underWay).code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(client.inFlight()).isZero();

    platform.exhausted = false;
    node.script(FakeNode.ACKNOWLEDGE);
    assertThat(answer(send(client, 3))).isNotNull();
  }

  /** Notifying the caller can also run out of memory. */
  @Test
  void failedNotification_isRepeated() throws Exception {
    FakeNode node = node(FakeNode.ACKNOWLEDGE);
    Exhausted platform = new Exhausted(SystemPlatform.withSecureRandom());
    WeirClient client =
        closing(
            WeirClient.on(
                config(node)
                    .withCallbacks(task -> {
                      throw new RejectedExecutionException("the callbacks were shut down");
                    })
                    .withCredentials(() -> {
                      platform.requireMemory();
                      return Payload.of((byte) 1);
                    }),
                platform));
    answer(send(client, 1));
    platform.exhausted = true;
    await().dontCatchUncaughtExceptions().until(() -> platform.refused.get() > 1);
    platform.untold.set(2);
    CompletableFuture<Acknowledged> late = send(client, append(2), Duration.ofMillis(100));
    assertThat(failure(late).code()).isEqualTo(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(platform.untold).hasNegativeValue();
  }

  /** The token file is missing, so new connections fail. */
  @Test
  void requests_endByTheirDeadlines_whileThereAreNoCredentials() throws Exception {
    AtomicBoolean removed = new AtomicBoolean();
    FakeNode node = node(FakeNode.SILENCE);
    WeirClient client =
        connect(
            config(node)
                .withCredentials(() -> {
                  if (removed.get()) {
                    throw new WeirException(ErrorCode.FILE_UNREADABLE, "token.jwt cannot be read");
                  }
                  return Payload.of((byte) 1);
                }));
    CompletableFuture<Acknowledged> underWay = send(client, append(1), Duration.ofSeconds(2));
    await().until(() -> node.requests().size() == 1);
    removed.set(true);
    node.lastPeer().reset();
    await().until(() -> node.peers().size() > 1);

    assertThat(failure(send(client, append(2), Duration.ofMillis(100))))
        .hasMessageContaining("token.jwt cannot be read");
    assertThat(failure(underWay)).hasMessageContaining("token.jwt cannot be read");
  }

  /** A platform whose host resolution runs out of memory on demand. */
  private static final class Exhausted implements Ground {

    private final Ground machine;
    private final AtomicInteger refused = new AtomicInteger();

    /** The number of tasks that the fallback executor rejects. */
    private final AtomicInteger untold = new AtomicInteger();

    private volatile boolean exhausted;

    Exhausted(Ground machine) {
      this.machine = machine;
    }

    void requireMemory() {
      if (exhausted) {
        throw new InternalError("no memory left");
      }
    }

    @Override
    public Names names() {
      if (exhausted) {
        refused.incrementAndGet();
      }
      requireMemory();
      return machine.names();
    }

    @Override
    public Ticker ticker() {
      return machine.ticker();
    }

    @Override
    public InstantSource wall() {
      return machine.wall();
    }

    @Override
    public RandomGenerator random() {
      return machine.random();
    }

    @Override
    public Executor spare() {
      return task -> {
        if (untold.getAndDecrement() > 0) {
          throw new InternalError("no memory left");
        }
        machine.spare().execute(task);
      };
    }

    @Override
    public Driver driver(Turns turns) {
      return machine.driver(turns);
    }
  }
}
