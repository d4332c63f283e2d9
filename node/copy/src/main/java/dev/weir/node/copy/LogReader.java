package dev.weir.node.copy;

import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.state.MissedKey;
import dev.weir.node.copy.state.MissedKeyTable;
import dev.weir.node.copy.state.Participant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * Fetches the keys that this node has to repair. Each node logs the keys of the writes that it
 * could not mirror to the copy's target. The reader picks those of this node's tokens from all
 * logs, and deletes the entries that every node has processed. Blocks.
 */
record LogReader(RunParts run, RepairAssignment assignments) {

  private static final int MAX_ROUND_KEYS = 10_000;
  private static final long MAX_ROUND_BYTES = 8 << 20;

  /** A round that is unlikely to repair anything stops reading after this many keys. */
  private static final int SMALL_ROUND_KEYS = 100;

  /** The rows of this many stopped nodes stay, so that the copy's totals include their counts. */
  private static final int MAX_ENDED = 100;

  /**
   * This node's keys of one round.
   *
   * @param ends the position after the last key that was read, for each log
   * @param complete whether every log was read to its end
   * @param foreign the keys that were read, but belong to other nodes
   */
  record Batch(List<MissedKey> keys, Map<UUID, Long> ends, boolean complete, long foreign) {

    /** Whether the logs hold nothing else beyond this node's cursors. */
    boolean isAllOwn() {
      return complete && foreign == 0;
    }
  }

  Batch read(Roster roster, TokenRange tokens, boolean isSmall) {
    int maxKeys = isSmall ? SMALL_ROUND_KEYS : MAX_ROUND_KEYS;
    MissedKeyTable logs = run.tables().missedKeys();
    List<Participant> owners = new ArrayList<>(roster.all());
    // In a random order, a long log starves no other.
    Collections.shuffle(owners, run.host().random());
    List<MissedKey> keys = new ArrayList<>();
    Map<UUID, Long> ends = new HashMap<>();
    long bytes = 0;
    long read = 0;
    for (Participant owner : owners) {
      long position = assignments.cursor(owner);
      while (position < owner.listed()) {
        if (keys.size() >= maxKeys || bytes >= MAX_ROUND_BYTES) {
          return new Batch(keys, ends, false, read - keys.size());
        }
        List<MissedKey> more =
            isSmall
                ? logs.readRow(owner.incarnation(), position)
                : logs.read(owner.incarnation(), position);
        if (more.isEmpty()) {
          ends.put(owner.incarnation(), skipIfLost(owner, position));
          return new Batch(keys, ends, false, read - keys.size());
        }
        more.stream().filter(key -> isIn(tokens, key)).forEach(keys::add);
        bytes += more.stream().mapToLong(MissedKey::bytes).sum();
        read += more.size();
        position += more.size();
        ends.put(owner.incarnation(), position);
      }
    }
    return new Batch(keys, ends, true, read - keys.size());
  }

  /**
   * Whether the key's token lies in the range. An empty key has the lowest token, which no range
   * includes, so it counts as the next token.
   */
  private boolean isIn(TokenRange tokens, MissedKey key) {
    long token = Math.max(run.keys().token(key), Long.MIN_VALUE + 1);
    return tokens.after() < token && token <= tokens.upTo();
  }

  /**
   * Returns the position at which to continue after a missing row of a log. Unless all nodes have
   * processed that row meanwhile, it records a gap and skips to the log's end.
   */
  private long skipIfLost(Participant owner, long position) {
    boolean stuck =
        run.roster().all().stream()
            .anyMatch(
                now -> now.incarnation().equals(owner.incarnation()) && now.repaired() <= position);
    if (!stuck) {
      return position;
    }
    run.recordGap("the source lost keys that %s had listed".formatted(owner.node()));
    return owner.listed();
  }

  /**
   * Deletes the log entries that all nodes have processed, and ended participants beyond {@link
   * #MAX_ENDED}. The open nodes of {@code roster} must agree on the division of the ring.
   */
  void dropPassed(Roster roster) {
    for (Participant owner : roster.all()) {
      long position = assignments.passedByAll(roster, owner);
      if (position > owner.repaired()) {
        run.tables().participants().setRepaired(run.copy(), owner.incarnation(), position);
        run.tables().missedKeys().deletePassed(owner.incarnation(), owner.repaired(), position);
      }
    }
    roster.all().stream()
        .filter(each -> each.ended() && each.backlog() == 0)
        .skip(MAX_ENDED)
        .forEach(each -> run.tables().delete(run.copy(), each));
  }
}
