package dev.weir.test;

import dev.weir.client.transport.Ground;
import dev.weir.node.chat.store.Store;
import dev.weir.node.chat.store.lease.LeaseTable;
import dev.weir.node.chat.store.memory.InMemoryLeases;
import dev.weir.node.chat.store.memory.InMemoryStore;
import dev.weir.node.region.failover.RegionStatus;
import dev.weir.node.server.Node;
import dev.weir.node.server.config.NodeConfig;
import dev.weir.node.server.wiring.InMemoryNode;
import dev.weir.node.server.wiring.NodeCore;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** One server's nodes inside the {@link NodeHost}, and the data that outlives them. One caller. */
final class HostedRegions {
  private static final Duration READY_LIMIT = Duration.ofMinutes(2);
  private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

  private record Running(NodeCore core, Runnable kill) {}

  private final Ground ground = Ground.machine();
  private final Map<String, Supplier<Running>> starters = new HashMap<>();
  private final Map<String, Running> running = new ConcurrentHashMap<>();
  private @Nullable Store memory;

  void configure(Map<String, String> settings) {
    NodeConfig config = NodeConfig.read(Optional.empty(), Map.of(), settings);
    starters.put(
        config.identity().region().name(),
        settings.containsKey("database.contact-points") ? onCassandra(config) : inMemory(config));
  }

  private static Supplier<Running> onCassandra(NodeConfig config) {
    return () -> {
      Node node = Node.start(config);
      return new Running(node.core(), node::kill);
    };
  }

  private Supplier<Running> inMemory(NodeConfig config) {
    if (memory == null) {
      memory = new InMemoryStore(ground.wall(), ground.ticker(), config.store().clockDrift());
    }
    Store store = memory;
    LeaseTable leases = new InMemoryLeases();
    return () -> {
      InMemoryNode node = new InMemoryNode(config, store, leases);
      return new Running(node.core(), node::close);
    };
  }

  /** Starts the regions, and waits until all running nodes serve and reach one another. */
  void launch(List<String> regions) {
    inParallel(
        regions, region -> running.put(region, Objects.requireNonNull(starters.get(region)).get()));
    long deadlineNanos = ground.ticker().nanos() + READY_LIMIT.toNanos();
    while (!running.values().stream().map(Running::core).allMatch(this::isReady)) {
      if (ground.ticker().nanos() - deadlineNanos > 0) {
        throw new IllegalStateException(
            "the regions %s are not ready after %d s; see the log dev.weir.test"
                .formatted(running.keySet(), READY_LIMIT.toSeconds()));
      }
      LockSupport.parkNanos(POLL_INTERVAL.toNanos());
    }
  }

  private boolean isReady(NodeCore core) {
    return core.table().isPresent()
        && core.leased().toCompletableFuture().isDone()
        && core.failover().regions().stream()
            .filter(peer -> !peer.local() && running.containsKey(peer.region().name()))
            .allMatch(RegionStatus::reachable);
  }

  void kill(String region) {
    Running node = running.remove(region);
    if (node != null) {
      node.kill().run();
    }
  }

  void killAll() {
    inParallel(List.copyOf(running.keySet()), this::kill);
  }

  /** Waits for all regions, even if one fails. */
  private static void inParallel(List<String> regions, Consumer<String> action) {
    CompletableFuture.allOf(
            regions.stream()
                .map(region ->
                    CompletableFuture.runAsync(
                        () -> action.accept(region), task -> new Thread(task, region).start()))
                .toArray(CompletableFuture<?>[]::new))
        .join();
  }
}
