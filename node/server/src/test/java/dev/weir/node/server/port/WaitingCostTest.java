package dev.weir.node.server.port;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Get;
import dev.weir.messages.MessageId;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.node.BufferLeakDetector;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.lang.management.ManagementFactory;
import java.lang.management.MemoryType;
import java.time.Duration;
import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/** Measures the server's memory per waiting request, since many may wait for one answer. */
class WaitingCostTest {

  private static final int REQUESTS = 50_000;
  private static final int WARM_UP = 5_000;
  private static final Duration LONG = Duration.ofSeconds(60);

  /** Allows for other allocations in the process. */
  private static final int NOISE = 10;

  /** Includes the request and its times, which the listeners read at its end. */
  private static final int MOST_BYTES = 200;

  private static final int TRIES = 3;

  private final AtomicInteger asked = new AtomicInteger();

  /** Returns one shared future that never completes. */
  private final RequestHandler never =
      new RequestHandler() {
        private final CompletableFuture<Served<Answer>> stage = new CompletableFuture<>();

        @Override
        @SuppressWarnings({"unchecked", "rawtypes"}) // The future never completes.
        public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
          asked.incrementAndGet();
          return (CompletionStage) stage;
        }
      };

  /** Repeats the measurement if needed, because other allocations distort it. */
  @Test
  void waiting_isCheap() throws Exception {
    long each = bytesEach();
    for (int i = 1; i < TRIES && each > MOST_BYTES + NOISE; i++) {
      each = bytesEach();
    }
    assertThat(each).isBetween(1L, (long) MOST_BYTES + NOISE);
  }

  private long bytesEach() throws Exception {
    try (ProtocolServer server = server();
        RawClient client = RawClient.welcomed(server.start())) {
      ask(client, WARM_UP);
      long before = usedBytes();
      ask(client, REQUESTS);
      return (usedBytes() - before) / REQUESTS;
    }
  }

  private void ask(RawClient client, int times) throws Exception {
    int before = asked.get();
    for (int i = 0; i < times; i++) {
      byte[] frame =
          RawClient.encode(
              new RequestFrame(
                  i,
                  LONG,
                  new Query.Ask(new Get(new ChannelId(i), MessageId.MIN), ReadLevel.SESSION)));
      client.bytes(frame);
    }
    await().until(() -> asked.get() == before + times);
  }

  private static long usedBytes() throws InterruptedException {
    BufferLeakDetector.search();
    // The present usage would include the buffers that threads have taken since the collection.
    return ManagementFactory.getMemoryPoolMXBeans().stream()
        .filter(pool -> pool.getType() == MemoryType.HEAP)
        .mapToLong(pool -> pool.getCollectionUsage().getUsed())
        .sum();
  }

  private ProtocolServer server() {
    return new ProtocolServer(
        new ConnectionAcceptor(
            new ServerConfig(
                new NodeAddress("127.0.0.1", 0),
                10,
                65_536,
                LONG,
                LONG,
                LONG,
                LONG,
                ServerConfig.Memory.ofProcess()),
            new NodeIdentity(new NodeId("eu-1"), new Region("eu")),
            FakeServices.of(never, seenMicros -> MessageId.MIN),
            ClientAuthenticator.open(),
            new HybridClock(InstantSource.system()),
            System::nanoTime));
  }
}
