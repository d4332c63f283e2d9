package dev.weir.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.drill.spec.DrillSpec;
import dev.weir.chaos.drill.spec.RegionEndpoints;
import dev.weir.chaos.drill.spec.ShippedDrills;
import dev.weir.client.ClientConfig;
import dev.weir.client.ids.HybridClock;
import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.Slice;
import dev.weir.node.chat.store.memory.InMemoryStore;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.foundation.requests.RequestObservers;
import dev.weir.node.region.NodeIdentity;
import dev.weir.node.server.port.ConnectionAcceptor;
import dev.weir.node.server.port.ProtocolServer;
import dev.weir.node.server.port.ServerConfig;
import dev.weir.node.server.port.ServerServices;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

final class DrillLoadTest {
  private static final long FIRST_CHANNEL = 1L << 40;

  private final Set<Long> channels = ConcurrentHashMap.newKeySet();
  private final Queue<Slice> cursors = new ConcurrentLinkedQueue<>();
  private final AtomicLong readsAtNode = new AtomicLong();

  @Test
  void stormAndSurge_keepToTheChannelsOfTheDrill() {
    run(
        "hot-channel-storm",
        Map.of("load.hot-reads", "200", "load.surge", "6400"),
        load -> {
          load.startHotReads();
          await().until(() -> !channels.isEmpty());
          load.raiseSurge();
          await().until(() -> channels.size() > 10);
        });
    assertThat(channels)
        .allSatisfy(
            channel -> assertThat(channel).isBetween(FIRST_CHANNEL, FIRST_CHANNEL + 10_000));
  }

  @Test
  void everyHotRead_reachesTheNode() {
    run(
        "hot-channel-storm",
        Map.of("load.hot-reads", "5000"),
        load -> {
          load.startHotReads();
          await().until(() -> load.extra().reads() > 500);
          long answered = load.extra().reads();
          assertThat(readsAtNode.get()).isGreaterThanOrEqualTo(answered);
        });
  }

  @Test
  void scrollers_readOneChannelOfTheDrill_atDifferentCursors() {
    DrillSpec spec =
        run(
            "hot-partition",
            Map.of("load.scrollers", "8"),
            load -> {
              load.startScrollers();
              await().until(() -> load.extra().reads() > 500);
            });
    assertThat(channels).containsExactly(FIRST_CHANNEL + spec.load().channels());
    assertThat(Set.copyOf(cursors).size()).isGreaterThan(500);
  }

  private DrillSpec run(String drill, Map<String, String> settings, Consumer<DrillLoad> steps) {
    DrillSpec spec = DrillSpec.read(ShippedDrills.file(drill), settings);
    try (ProtocolServer node = new ProtocolServer(acceptor())) {
      RegionEndpoints eu =
          new RegionEndpoints(new Region("eu"), 0, List.of(node.start()), List.of());
      try (DrillLoad load =
          new DrillLoad(
              spec, List.of(eu), ClientConfig.Security.NONE, FIRST_CHANNEL, System::nanoTime)) {
        steps.accept(load);
      }
    }
    return spec;
  }

  private ConnectionAcceptor acceptor() {
    InMemoryStore store =
        new InMemoryStore(InstantSource.system(), System::nanoTime, Duration.ofMinutes(1));
    RequestHandler recording =
        new RequestHandler() {
          @Override
          public <A extends Answer> CompletionStage<Served<A>> handle(
              Request<A> request, Call call) {
            if (request instanceof History read) {
              channels.add(read.channel().value());
              readsAtNode.incrementAndGet();
              cursors.add(read.slice());
            }
            return RequestHandler.of(store).handle(request, call);
          }
        };
    ServerServices services =
        new ServerServices(
            recording,
            _ -> MessageId.floor(System.currentTimeMillis()),
            (_, _) -> new CompletableFuture<>(),
            _ -> Optional.empty(),
            () -> 0,
            new RequestObservers());
    return new ConnectionAcceptor(
        ServerConfig.at(new NodeAddress("127.0.0.1", 0)),
        new NodeIdentity(new NodeId("eu-1"), new Region("eu")),
        services,
        ClientAuthenticator.open(),
        new HybridClock(InstantSource.system()),
        System::nanoTime);
  }
}
