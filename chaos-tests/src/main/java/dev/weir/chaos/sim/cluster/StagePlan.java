package dev.weir.chaos.sim.cluster;

import dev.weir.chaos.sim.database.DatabaseShape;
import dev.weir.chaos.sim.kernel.Network.Distances;
import dev.weir.chaos.sim.membership.GroupTimes;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/**
 * The layout and settings of a simulated deployment.
 *
 * @param nodes the number of nodes per region
 * @param settings configuration values for all nodes, by key
 */
public record StagePlan(
    long seed,
    List<Integer> nodes,
    DatabaseShape database,
    Distances distances,
    GroupTimes times,
    Map<String, String> settings,
    ClientPlan clients,
    Set<Trait> traits) {

  public StagePlan {
    nodes = List.copyOf(nodes);
    settings = new TreeMap<>(settings);
    traits = Set.copyOf(traits);
  }

  public int regions() {
    return nodes.size();
  }
}
