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
 */
public record DriverResources(EventLoops loops, MeterRegistry registry, RandomGenerator random) {}
