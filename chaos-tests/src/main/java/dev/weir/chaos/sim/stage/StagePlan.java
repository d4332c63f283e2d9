package dev.weir.chaos.sim.stage;

import dev.weir.chaos.sim.database.DatabaseShape;
import dev.weir.chaos.sim.members.GroupTimes;
import dev.weir.chaos.sim.world.Network.Distances;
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
