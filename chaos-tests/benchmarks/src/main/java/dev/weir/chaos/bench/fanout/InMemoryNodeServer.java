package dev.weir.chaos.bench.fanout;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.weir.client.transport.Ground;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Payload;
import dev.weir.node.chat.store.Store;
import dev.weir.node.chat.store.memory.InMemoryLeases;
import dev.weir.node.chat.store.memory.InMemoryStore;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.wiring.InMemoryNode;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;

/**
 * The Weir node of the fan-out benchmark, whose store answers from memory after 1 ms. The delay
 * lets identical reads coalesce, as a database's latency would.
 */
public final class InMemoryNodeServer {

  private static final Duration DRIFT = Duration.ofMinutes(1);
  private static final Duration STORE_TIME = Duration.ofMillis(1);

  /** Encoded size of a message without its text. */
  private static final int MESSAGE_BYTES = 25;

  private InMemoryNodeServer() {}

  /** Serves until standard input ends. The argument is the size of a page's messages in bytes. */
  public static void main(String[] arguments) throws IOException {
    Ground ground = Ground.machine();
    NodeConfig config =
        NodeConfig.read(
            Optional.empty(), Map.of(), Map.of("id", "fanout", "listen", "127.0.0.1:0"));
    InMemoryStore store = new InMemoryStore(ground.wall(), ground.ticker(), DRIFT);
    int size = Integer.parseInt(arguments[0]) / WeirProtocol.PAGE - MESSAGE_BYTES;
    List<Message> messages = messages(ground.wall().millis(), size);
    for (int channel = 0; channel < ServerUnderTest.DEPTH; channel++) {
      store
          .appendAll(
              new AppendAll(new ChannelId(channel), messages),
              Call.by(Deadline.in(DRIFT, ground.ticker())))
          .toCompletableFuture()
          .join();
    }
    Store slow = answeringLater(store, PeriodicTask.newThread("store"));
    try (InMemoryNode node = new InMemoryNode(config, slow, new InMemoryLeases())) {
      ServerBootstraps.serve(node.address().port());
    }
  }

  /** The texts are UTF-8 bytes, as a database returns them. */
  private static List<Message> messages(long nowMillis, int size) {
    Body body = Body.ofUtf8(Payload.of("x".repeat(size).getBytes(UTF_8)), Payload.EMPTY);
    return IntStream.range(0, 2 * WeirProtocol.PAGE)
        .mapToObj(i ->
            Message.created(
                MessageId.of(nowMillis - 1_000 + i, 0, MessageId.IMPORT_WORKER, 0), i, body))
        .toList();
  }

  /** Caches each page, so that the store's work does not count as the node's CPU time. */
  private static Store answeringLater(Store store, ScheduledExecutorService timer) {
    Map<Object, CompletionStage<?>> pages = new ConcurrentHashMap<>();
    return (Store)
        Proxy.newProxyInstance(
            Store.class.getClassLoader(),
            new Class<?>[] {Store.class},
            (self, method, values) -> {
              if (!method.getName().equals("history")) {
                return method.invoke(store, values);
              }
              CompletionStage<?> page = pages.get(values[0]);
              if (page == null) {
                page = (CompletionStage<?>) method.invoke(store, values);
                pages.put(values[0], page);
              }
              return later(page, timer);
            });
  }

  private static CompletionStage<?> later(
      CompletionStage<?> answer, ScheduledExecutorService timer) {
    CompletableFuture<Void> time = new CompletableFuture<>();
    var _ = timer.schedule(() -> time.complete(null), STORE_TIME.toNanos(), TimeUnit.NANOSECONDS);
    return time.thenCompose(over -> answer);
  }
}
