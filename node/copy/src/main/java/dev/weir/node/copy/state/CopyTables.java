package dev.weir.node.copy.state;

import java.util.Optional;
import java.util.UUID;
import java.util.function.BiConsumer;

/** The tables that store the state of a region's copy. */
public record CopyTables(
    StateKeyspace keyspace,
    ControlTable control,
    JobTable jobs,
    ParticipantTable participants,
    MissedKeyTable missedKeys) {

  /** Sends no statement. For {@code onChange}, see {@link ControlTable}. */
  public static CopyTables in(
      StateKeyspace keyspace,
      String region,
      BiConsumer<Optional<CopyRecord>, CopyRecord> onChange) {
    return new CopyTables(
        keyspace,
        new ControlTable(keyspace, region, onChange),
        new JobTable(keyspace),
        new ParticipantTable(keyspace),
        new MissedKeyTable(keyspace));
  }

  /** Deletes the rows of a copy that another has replaced. */
  public void delete(CopyRecord old) {
    jobs.delete(old.id(), old.proof().history());
    old.proof().comparison().ifPresent(pass -> jobs.delete(old.id(), pass));
    participants.read(old.id()).forEach(participant -> delete(old.id(), participant));
    UUID watchers = ParticipantTable.watchersOf(old.id());
    participants.read(watchers).forEach(each -> participants.delete(watchers, each.incarnation()));
  }

  /** Deletes a participant and its log. */
  public void delete(UUID copy, Participant participant) {
    missedKeys.delete(participant);
    participants.delete(copy, participant.incarnation());
  }
}
