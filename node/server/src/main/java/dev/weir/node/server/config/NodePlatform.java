package dev.weir.node.server.config;

import dev.weir.client.transport.Ground;
import dev.weir.messages.Ticker;
import dev.weir.node.chat.store.Store;
import dev.weir.node.chat.store.lease.LeaseTable;
import dev.weir.node.database.LocalDatabase;
import dev.weir.node.database.overrides.OverrideStore;
import dev.weir.node.region.ownership.SharedMap;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.InstantSource;
import java.util.Optional;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * Everything that a node gets from outside: clocks, threads, network, database and cluster. The
 * simulator passes its own, which makes the node deterministic.
 *
 * @param ground clocks, sockets and randomness. The random generator must be thread-safe and differ
 *     between nodes, because unique ids and tokens derive from it
 * @param threads creates a named scheduler that runs one task at a time. The node shuts each one
 *     down, and waits up to a second each for two of them
 * @param database the local region's database; the caller closes it
 * @param chat empty on a proxy
 * @param overrides the operators' overrides, such as evacuations, stored in the local region's
 *     database
 * @param map the region's shared map, already joined; the node closes it
 */
public record NodePlatform(
    Ground ground,
    Function<String, ScheduledExecutorService> threads,
    LocalDatabase database,
    Optional<Chat> chat,
    OverrideStore overrides,
    SharedMap map,
    MeterRegistry registry) {

  /**
   * The chat store's tables in the local region.
   *
   * @param leases the leases of worker numbers, which keep message ids unique
   */
  public record Chat(Store store, LeaseTable leases) {}

  public Ticker ticker() {
    return ground.ticker();
  }

  public InstantSource wall() {
    return ground.wall();
  }

  public RandomGenerator random() {
    return ground.random();
  }

  public ScheduledExecutorService thread(String name) {
    return threads.apply(name);
  }
}
