package dev.weir.node.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.MessageId;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.io.ByteArrayOutputStream;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;

/**
 * Requests that pile up during a pause are read gradually. Otherwise most would be refused before
 * the event loop reads any database response.
 */
class BurstTest {

  private static final int REQUESTS = 1_000;
  private static final Duration LONG = Duration.ofSeconds(60);

  /** Answers on the event loop that reads the requests, as the database driver does. */
  private static final class Database implements RequestHandler {

    private final CountDownLatch pause = new CountDownLatch(1);
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger most = new AtomicInteger();

    @Override
    @SuppressWarnings({"unchecked", "rawtypes"}) // Every request is a Get.
    public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
      sleepThroughThePause();
      most.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
      CompletableFuture<Served<Answer>> stage = new CompletableFuture<>();
      call.caller()
          .thread()
          .execute(() -> {
            inFlight.decrementAndGet();
            stage.complete(Served.of(new Found(Optional.empty()), Receipt.NONE));
          });
      return (CompletionStage) stage;
    }

    private void sleepThroughThePause() {
      try {
        assertThat(pause.await(10, TimeUnit.SECONDS)).isTrue();
      } catch (InterruptedException e) {
        throw new IllegalStateException(e);
      }
    }
  }

  private final Database database = new Database();

  @Test
  void backlogAfterAPause_isNotDispatchedAtOnce() throws Exception {
    try (ProtocolServer server = server();
        RawClient client = RawClient.welcomed(server.start())) {
      client.ask(REQUESTS, get());
      client.bytes(burst());
      database.pause.countDown();

      for (int i = 0; i <= REQUESTS; i++) {
        client.receive();
      }
      assertThat(database.most.get()).isBetween(2, REQUESTS / 10);
    }
  }

  private static byte[] burst() {
    ByteArrayOutputStream all = new ByteArrayOutputStream();
    for (int i = 0; i < REQUESTS; i++) {
      all.writeBytes(
          RawClient.encode(new RequestFrame(i, LONG, new Query.Ask(get(), ReadLevel.SESSION))));
    }
    return all.toByteArray();
  }

  private static Get get() {
    return new Get(new ChannelId(1), MessageId.MIN);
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
            FakeServices.of(database, seenMicros -> MessageId.MIN),
            ClientAuthenticator.open(),
            new HybridClock(InstantSource.system()),
            System::nanoTime));
  }
}
