package dev.weir.chaos.drill.spec;

import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.util.List;

/**
 * The addresses of a region's nodes.
 *
 * @param number the region's number in message ids
 */
public record RegionEndpoints(
    Region region, int number, List<NodeAddress> clients, List<NodeAddress> admin) {

  public RegionEndpoints {
    clients = List.copyOf(clients);
    admin = List.copyOf(admin);
  }
}
