package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.messages.History;
import dev.weir.messages.Page;
import dev.weir.messages.Payload;
import dev.weir.messages.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Coalesced reads with real threads and sockets. */
@Timeout(60)
class FlightsOnThreadsTest extends ClientFixture {

  private static final History NEWEST = new History(CHANNEL, Slice.newest(), 50);
  private static final FakeNode.Script PAGES = (peer, frame) -> peer.answer(frame.id(), Page.EMPTY);

  @Test
  void blockedCallback_delaysNoOtherWaiter() throws Exception {
    FakeNode node = node(PAGES);
    AtomicReference<Runnable> onTheLoop = new AtomicReference<>(() -> {});
    WeirClient client =
        connect(
            config(node)
                .withCredentials(() -> {
                  onTheLoop.getAndSet(() -> {}).run();
                  return Payload.of((byte) 1);
                }));
    CompletableFuture<Void> released = new CompletableFuture<>();
    List<CompletableFuture<Page>> reads = new CopyOnWriteArrayList<>();
    node.freeze();
    // A callback of the event loop starts the reads, so that they fall into one turn.
    onTheLoop.set(() -> reads.addAll(List.of(read(client), read(client), read(client))));
    await().until(() -> client.sharedReads() == 2);
    List<Thread> blocked = new CopyOnWriteArrayList<>();
    for (CompletableFuture<Page> read : reads) {
      CompletableFuture<Void> unused =
          read.thenRun(() -> {
            blocked.add(Thread.currentThread());
            released.join();
          });
    }

    node.thaw();

    try {
      await().until(() -> blocked.size() == reads.size());
    } finally {
      released.complete(null);
    }
  }

  @Test
  void waiters_surviveARestartOfTheEventLoop() throws Exception {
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
    List<CompletableFuture<Page>> reads = new ArrayList<>();
    for (int i = 0; i < 100; i++) {
      reads.add(read(client));
    }
    await().until(() -> node.requests().size() + client.sharedReads() == reads.size());
    node.script(PAGES);

    fails.set(true);

    for (CompletableFuture<Page> read : reads) {
      assertThat(answer(read)).isEqualTo(Page.EMPTY);
    }
    assertThat(client.inFlight()).isZero();
  }

  /** A caller's stack can overflow at any point of a turn, and leave a flight half built. */
  @Test
  void stackOverflowInAReader_strandsNoOtherReader() throws Exception {
    WeirClient client = connect(node(PAGES));
    for (int i = 0; i < 10; i++) {
      Thread caller = new Thread(null, () -> readEverDeeper(client, 1), "endless", 256 << 10);
      caller.setUncaughtExceptionHandler((thread, failure) -> {});
      caller.start();
      caller.join();
      assertThat(answer(read(client))).isEqualTo(Page.EMPTY);
    }
    await().until(() -> client.inFlight() == 0);
  }

  @SuppressWarnings("InfiniteRecursion")
  private static void readEverDeeper(WeirClient client, int depth) {
    if (depth % 7 == 0) {
      CompletableFuture<Page> unused = read(client);
    }
    readEverDeeper(client, depth + 1);
  }

  private static CompletableFuture<Page> read(WeirClient client) {
    return client.history(NEWEST, client.call()).toCompletableFuture();
  }
}
