package dev.weir.chaos.cluster;

import dev.weir.node.embedded.CassandraMember;
import dev.weir.topology.Region;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The database and nodes of one region.
 *
 * @param number the region's number in message ids
 * @param databaseAddress an address of this machine
 * @param databaseNamespace the network namespace with that address; empty for this process's
 * @param settings additional configuration for every node
 */
public record RegionPlan(
    Region region,
    int number,
    String databaseAddress,
    Optional<String> databaseNamespace,
    List<NodePlan> nodes,
    Map<String, String> settings) {

  public RegionPlan {
    nodes = List.copyOf(nodes);
    settings = Map.copyOf(settings);
  }

  /** Plans a region without additional configuration. */
  public RegionPlan(Region region, int number, String databaseAddress, List<NodePlan> nodes) {
    this(region, number, databaseAddress, Optional.empty(), nodes, Map.of());
  }

  /** Returns a copy with these settings. */
  public RegionPlan with(Map<String, String> more) {
    return new RegionPlan(region, number, databaseAddress, databaseNamespace, nodes, more);
  }

  /** Returns a copy whose database runs in a network namespace. */
  public RegionPlan withDatabaseIn(String namespace) {
    return new RegionPlan(region, number, databaseAddress, Optional.of(namespace), nodes, settings);
  }

  /** Returns the regions after {@code home}, followed by those before it. */
  static List<RegionPlan> after(RegionPlan home, List<RegionPlan> all) {
    int place = all.indexOf(home);
    return Stream.concat(
            all.subList(place + 1, all.size()).stream(), all.subList(0, place).stream())
        .toList();
  }

  CassandraMember database() {
    CassandraMember member =
        new CassandraMember("db-" + region, databaseAddress, region.name(), "r1");
    return databaseNamespace.map(member::in).orElse(member);
  }
}
