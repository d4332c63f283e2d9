package dev.weir.client.transport;

import dev.weir.topology.Region;
import java.util.Optional;

/**
 * What the {@link RequestRouter} knows of one region.
 *
 * @param region empty until a node of the local region has named it
 * @param percent the part of the channels whose requests go there
 */
public record RegionStanding(
    Optional<Region> region, boolean isLocal, boolean reachable, int percent) {}
