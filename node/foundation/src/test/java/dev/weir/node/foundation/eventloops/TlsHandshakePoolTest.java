package dev.weir.node.foundation.eventloops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Many clients come at once, and one thread does their handshakes. */
class TlsHandshakePoolTest {

  private final TlsHandshakePool handshakes = new TlsHandshakePool(1);
  private final List<String> done = new CopyOnWriteArrayList<>();
  private final CountDownLatch busy = new CountDownLatch(1);

  @AfterEach
  void stop() {
    busy.countDown();
    handshakes.close();
  }

  /** The newest client has the most time left. */
  @Test
  void latestClient_isFirst_andOneThatHasLeftCostsNothing() {
    CountDownLatch begun = new CountDownLatch(1);
    handshakes
        .of(new EmbeddedChannel())
        .execute(() -> {
          begun.countDown();
          awaitLatch(busy);
        });
    awaitLatch(begun);
    come("early");
    EmbeddedChannel left = come("left");
    come("late");
    left.close();
    busy.countDown();
    come("last");
    await().until(() -> done.contains("early") && done.contains("last"));
    assertThat(done).doesNotContain("left").containsSubsequence("late", "early");
  }

  @Test
  void workOfAClosedConnection_isNotBegun() {
    EmbeddedChannel closed = new EmbeddedChannel();
    closed.close();
    handshakes.of(closed).execute(() -> done.add("closed"));
    come("open");
    await().until(() -> done.contains("open"));
    assertThat(done).containsExactly("open");
  }

  private EmbeddedChannel come(String client) {
    EmbeddedChannel channel = new EmbeddedChannel();
    handshakes.of(channel).execute(() -> done.add(client));
    return channel;
  }

  private static void awaitLatch(CountDownLatch latch) {
    try {
      latch.await();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
