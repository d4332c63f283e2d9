package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.transport.SystemPlatform;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ForkJoinPool;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Blocking callbacks do not delay other requests. */
@Timeout(60)
class CallbacksTest extends ClientFixture {

  private final CountDownLatch blocked = new CountDownLatch(1);
  private final FakeNode node = node(FakeNode.ACKNOWLEDGE);

  @AfterEach
  void release() {
    blocked.countDown();
  }

  @Test
  void callbacksThatBlock_holdUpNoOtherRequest() throws Exception {
    WeirClient client = connect(node);
    int callbacks = ForkJoinPool.getCommonPoolParallelism() + 5;
    CountDownLatch begun = new CountDownLatch(callbacks);
    attach(client, callbacks, begun);

    assertThat(answer(send(client, 99))).isNotNull();
  }

  @Test
  void moreCallbacksThanThreads_waitForTheirTurn_andNoneIsLost() throws Exception {
    WeirClient client = connect(node);
    CountDownLatch begun = new CountDownLatch(SystemPlatform.MAX_CALLBACKS);
    List<CompletableFuture<Void>> all = attach(client, 3 * SystemPlatform.MAX_CALLBACKS, begun);
    begun.await();

    blocked.countDown();

    for (CompletableFuture<Void> each : all) {
      answer(each);
    }
  }

  /** Delays the responses, because a callback on a completed stage would run on this thread. */
  private List<CompletableFuture<Void>> attach(
      WeirClient client, int callbacks, CountDownLatch begun) {
    node.freeze();
    List<CompletableFuture<Void>> all = new ArrayList<>();
    for (int i = 0; i < callbacks; i++) {
      all.add(send(client, i).thenAccept(answer -> block(begun)));
    }
    node.thaw();
    return all;
  }

  private void block(CountDownLatch begun) {
    begun.countDown();
    try {
      blocked.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
