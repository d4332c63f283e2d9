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
  record MapSeen(List<MemberRecord> records, Optional<RangeTable> table) implements OwnershipEvent {

    public MapSeen {
      records = List.copyOf(records);
    }
  }

  /** This node announced itself or changed its record. */
  record RecordChanged(MemberRecord own) implements OwnershipEvent {}

  /** Time has passed. */
  record TimerFired() implements OwnershipEvent {}
}
