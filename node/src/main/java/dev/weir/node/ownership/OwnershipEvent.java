package dev.weir.node.ownership;

import dev.weir.topology.RangeTable;
import java.util.List;
import java.util.Optional;
import java.util.UUID;

/** An input of the ownership state machine. */
public sealed interface OwnershipEvent {

  /**
   * The cluster view changed.
   *
   * @param members incarnations, the coordinator first
   * @param merged whether the view heals a partition
   */
  record ViewSeen(List<UUID> members, boolean merged) implements OwnershipEvent {

    public ViewSeen {
      members = List.copyOf(members);
    }
  }

  /** The complete content of the shared map. */
  record MapSeen(List<NodeCard> cards, Optional<RangeTable> table) implements OwnershipEvent {

    public MapSeen {
      cards = List.copyOf(cards);
    }
  }

  /** This node announced itself or changed its record. */
  record CardChanged(NodeCard own) implements OwnershipEvent {}

  /** Time has passed. */
  record TimerFired() implements OwnershipEvent {}
}
