package dev.weir.node.cql.discovery;

import com.datastax.oss.protocol.internal.Message;
import com.datastax.oss.protocol.internal.ProtocolConstants.StatusChangeType;
import com.datastax.oss.protocol.internal.ProtocolConstants.TopologyChangeType;
import com.datastax.oss.protocol.internal.response.event.StatusChangeEvent;
import com.datastax.oss.protocol.internal.response.event.TopologyChangeEvent;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * The nodes that drivers should use, as one node sees them.
 *
 * @param listed sorted by id; never empty, because a driver without nodes does not recover
 */
public record CqlTopology(CqlMember self, List<CqlMember> listed) {
  /**
   * Lists the nodes that are not leaving. A leaving {@code self} stays listed while no other node
   * serves.
   */
  public static CqlTopology of(CqlMember self, List<CqlMember> others) {
    // A new node may have taken the address of an absent one.
    Set<InetSocketAddress> addresses = new HashSet<>(Set.of(self.address()));
    List<CqlMember> listed = new ArrayList<>(others);
    listed.sort(Comparator.comparing(CqlMember::state));
    listed.removeIf(
        other -> other.state() == CqlMember.State.LEAVING || !addresses.add(other.address()));
    if (serves(self) || listed.stream().noneMatch(CqlTopology::serves)) {
      listed.add(new CqlMember(self.id(), self.address(), CqlMember.State.SERVING));
    }
    listed.sort(Comparator.comparing(CqlMember::id));
    return new CqlTopology(self, List.copyOf(listed));
  }

  /** Whether this node sends its drivers to the other nodes. */
  public boolean isLeaving() {
    return indexOf(self) < 0;
  }

  /**
   * Returns the events that bring a driver up to date. DOWN is never sent: some drivers drop their
   * requests on it.
   */
  public List<Message> eventsSince(CqlTopology before) {
    List<Message> events = new ArrayList<>();
    for (CqlMember member : listed) {
      if (serves(member) && !before.listed.contains(member)) {
        events.add(new TopologyChangeEvent(TopologyChangeType.NEW_NODE, member.address()));
        events.add(new StatusChangeEvent(StatusChangeType.UP, member.address()));
      }
    }
    for (CqlMember member : before.listed) {
      if (listed.stream().noneMatch(other -> other.address().equals(member.address()))) {
        events.add(new TopologyChangeEvent(TopologyChangeType.REMOVED_NODE, member.address()));
      }
    }
    return events;
  }

  List<CqlMember> peers() {
    return listed.stream().filter(member -> !member.id().equals(self.id())).toList();
  }

  /** A leaving node gets tokens too, because some drivers reject a row without any. */
  List<Long> tokensOf(CqlMember member) {
    return member.tokens(Math.max(0, indexOf(member)), listed.size());
  }

  private int indexOf(CqlMember member) {
    return listed.stream().map(CqlMember::id).toList().indexOf(member.id());
  }

  private static boolean serves(CqlMember member) {
    return member.state() == CqlMember.State.SERVING;
  }
}
