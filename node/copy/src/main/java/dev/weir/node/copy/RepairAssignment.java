package dev.weir.node.copy;

import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.state.Participant;
import dev.weir.node.copy.state.Participant.Share;
import dev.weir.node.copy.state.Plan;
import java.nio.charset.StandardCharsets;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Assigns an equal part of the token ring to each open node, that is, each node that still takes
 * part in the copy. Within its part, a node repairs the missed keys: it copies the rows of writes
 * that were not mirrored to the target. This class does no I/O.
 *
 * <p>Each node announces a division in its heartbeat, and changes it only between two rounds. It
 * repairs only while all open nodes announce the same one. So no two nodes repair one partition.
 * Each node reads every node's log of missed keys with cursors of its own, which start again when
 * the division changes.
 *
 * <p>One thread calls the methods, but any may call {@link #announced}.
 */
final class RepairAssignment {

  private final UUID self;
  private volatile Share own = new Share(new UUID(0, 0), Map.of(), 0);

  RepairAssignment(UUID self) {
    this.self = self;
  }

  Share announced() {
    return own;
  }

  /** Returns this node's tokens; empty until all open nodes agree. */
  Optional<TokenRange> follow(Roster roster) {
    List<UUID> nodes = roster.open().stream().map(Participant::incarnation).sorted().toList();
    UUID division = UUID.nameUUIDFromBytes(nodes.toString().getBytes(StandardCharsets.UTF_8));
    if (!own.division().equals(division)) {
      own = new Share(division, Map.of(), 0);
    }
    boolean agreed =
        roster.open().stream()
            .allMatch(
                node -> node.share().filter(it -> it.division().equals(division)).isPresent());
    return agreed && nodes.contains(self)
        ? Optional.of(Plan.part(nodes.indexOf(self), nodes.size()))
        : Optional.empty();
  }

  /** Returns the position from which this node reads a log. */
  long cursor(Participant log) {
    return own.cursor(log);
  }

  /** Records that this node has repaired, or listed again, its keys before these positions. */
  void advance(Roster roster, Map<UUID, Long> positions) {
    Map<UUID, Long> cursors = new HashMap<>();
    for (Participant log : roster.all()) {
      long position = positions.getOrDefault(log.incarnation(), cursor(log));
      if (position > log.repaired()) {
        cursors.put(log.incarnation(), position);
      }
    }
    own = new Share(own.division(), cursors, own.upToMillis());
  }

  /** Records that every key of this node's tokens that was missed before this time is repaired. */
  void setUpTo(long millis) {
    own = new Share(own.division(), own.cursors(), millis);
  }

  /** Returns the position in a log that all nodes have passed. They agree in {@code roster}. */
  long passedByAll(Roster roster, Participant log) {
    return assignments(roster).mapToLong(assignment -> assignment.cursor(log)).min().orElseThrow();
  }

  /** Returns the time up to which all nodes have repaired; 0 if unknown. */
  long upToMillisOfAll(Roster roster) {
    return assignments(roster).mapToLong(Share::upToMillis).min().orElseThrow();
  }

  private Stream<Share> assignments(Roster roster) {
    return roster.open().stream()
        .map(node -> node.incarnation().equals(self) ? own : node.share().orElseThrow());
  }
}
