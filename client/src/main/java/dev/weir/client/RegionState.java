package dev.weir.client;

import dev.weir.topology.Region;
import java.util.Optional;

/**
 * A snapshot of a client's view of one region.
 *
 * @param region its name; empty until the configuration or a node provides it
 * @param home whether it is the client's local region
 * @param reachable whether a connection to it is healthy
 * @param share the percentage of channels that the client sends there, 0 to 100
 */
public record RegionState(Optional<Region> region, boolean home, boolean reachable, int share) {}
