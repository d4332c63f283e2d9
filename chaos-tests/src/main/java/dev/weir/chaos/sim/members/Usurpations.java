package dev.weir.chaos.sim.members;

import dev.weir.node.ownership.NodeCard;
import dev.weir.node.ownership.Phase;
import dev.weir.topology.Epoch;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Minorities that planned: as long as more of those who were in a node's sight just now go on
 * without it than it sees, it is to keep the table that it has.
 */
final class Usurpations {

  private static final int MOST_TOLD = 5;

  /** The newest table that each node has planned, in whichever of its starts. */
  private final Map<NodeId, Epoch> planned = new TreeMap<>();

  private final List<String> told = new ArrayList<>();

  /** For people, the first few. */
  List<String> told() {
    return List.copyOf(told);
  }

  /** A node that drains may be gone for good, so it counts for no majority. */
  private static boolean isDraining(Member planner, NodeId node) {
    NodeCard card = planner.content().cards().get(node);
    return card != null && card.phase() == Phase.DRAINING;
  }

  /**
   * Judges a table of the planner's own once: what a node puts again is old.
   *
   * @param before what the planner's copy of the map held
   */
  void judge(Member planner, RangeTable table, Optional<RangeTable> before, List<Member> members) {
    Epoch epoch = table.epoch();
    Epoch known = planned.get(epoch.coordinator());
    if (known != null && !epoch.isNewerThan(known)) {
      return;
    }
    planned.put(epoch.coordinator(), epoch);
    long lost =
        members.stream()
            .filter(other -> planner.hasJustLost(other.incarnation()))
            .map(other -> new NodeId(other.host().name()))
            .filter(node -> before.filter(old -> old.member(node).isPresent()).isPresent())
            .filter(node -> table.member(node).isEmpty())
            .filter(node -> !isDraining(planner, node))
            .count();
    int seen = Math.max(planner.inSight(), table.members().size());
    if (lost > seen && told.size() < MOST_TOLD) {
      told.add(
          "%s, which saw %d, planned %s without %d that it had just lost"
              .formatted(planner.host(), seen, epoch, lost));
    }
  }
}
