package dev.weir.node.copy.state;

import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.node.copy.state.Participant.Heartbeat;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.UUID;

/**
 * Holds one row per {@link Participant}. Each cell only grows, and its value is its write time. So
 * a late write changes nothing, whatever the writers' clocks show.
 */
public final class ParticipantTable {

  static final String SCHEMA =
      "CREATE TABLE IF NOT EXISTS copy_nodes (copy uuid, incarnation uuid, heartbeat text,"
          + " closed_at bigint, listed bigint, repaired bigint, PRIMARY KEY (copy, incarnation))";

  private final StateKeyspace keyspace;

  public ParticipantTable(StateKeyspace keyspace) {
    this.keyspace = keyspace;
  }

  /** Returns what stands in place of a copy's id for the nodes of other regions that watch it. */
  public static UUID watchersOf(UUID copy) {
    return new UUID(~copy.getMostSignificantBits(), copy.getLeastSignificantBits());
  }

  /** Returns every participant that has sent a heartbeat. */
  public List<Participant> read(UUID copy) {
    List<Participant> all = new ArrayList<>();
    String cql =
        "SELECT incarnation, heartbeat, closed_at, listed, repaired FROM copy_nodes WHERE copy = ?";
    for (Row row : keyspace.run(cql, copy)) {
      StateKeyspace.document(row, "heartbeat", Heartbeat.class)
          .map(heartbeat -> participant(row, heartbeat))
          .ifPresent(all::add);
    }
    return all;
  }

  private static Participant participant(Row row, Heartbeat heartbeat) {
    return new Participant(
        Objects.requireNonNull(row.getUuid("incarnation")),
        heartbeat,
        row.getLong("closed_at"),
        row.getLong("listed"),
        row.getLong("repaired"));
  }

  public void beat(UUID copy, UUID incarnation, Heartbeat heartbeat) {
    set(copy, incarnation, "heartbeat", StateKeyspace.json(heartbeat), heartbeat.number());
  }

  /** Frees the leases of a silent participant. The caller has recorded the gap. */
  public void giveUp(UUID copy, Participant silent) {
    raise(copy, silent.incarnation(), "closed_at", silent.heartbeat().number());
  }

  /** Closes a participant for good. It has listed all its missed keys, or its gap is recorded. */
  public void end(UUID copy, UUID incarnation) {
    raise(copy, incarnation, "closed_at", Participant.ENDED);
  }

  public void setListed(UUID copy, UUID incarnation, long position) {
    raise(copy, incarnation, "listed", position);
  }

  public void setRepaired(UUID copy, UUID incarnation, long position) {
    raise(copy, incarnation, "repaired", position);
  }

  private void raise(UUID copy, UUID incarnation, String column, long value) {
    set(copy, incarnation, column, value, value);
  }

  private void set(UUID copy, UUID incarnation, String column, Object value, long writeTime) {
    String cql =
        "UPDATE copy_nodes USING TIMESTAMP ? SET %s = ? WHERE copy = ? AND incarnation = ?";
    keyspace.run(cql.formatted(column), writeTime, value, copy, incarnation);
  }

  public void delete(UUID copy, UUID incarnation) {
    keyspace.run("DELETE FROM copy_nodes WHERE copy = ? AND incarnation = ?", copy, incarnation);
  }
}
