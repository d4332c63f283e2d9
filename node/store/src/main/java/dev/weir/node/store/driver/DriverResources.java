package dev.weir.node.store.driver;

import dev.weir.node.foundation.eventloops.EventLoops;
import io.micrometer.core.instrument.MeterRegistry;
import java.util.random.RandomGenerator;

/**
 * What a store's database driver takes from the node.
 *
 * @param loops serve the connections; closed with the store
 * @param registry receives the driver's metrics
 * @param random seeds the reconnection jitter and the order of contact points
 * @param followsAllKeyspaces whether the store's metadata covers the users' keyspaces too
 */
public record DriverResources(
    EventLoops loops, MeterRegistry registry, RandomGenerator random, boolean followsAllKeyspaces) {
  /** For a store that follows only its own keyspace. */
  public DriverResources(EventLoops loops, MeterRegistry registry, RandomGenerator random) {
    this(loops, registry, random, false);
  }
}
