package dev.weir.node.copy.messages;

import static java.util.stream.Gatherers.windowFixed;

import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.node.copy.rows.read.TableReader;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Appends, replaces and deletes Weir's messages until they match one partition of the table that
 * they are copied from. Not thread-safe.
 */
final class MessageRepair {

  private static final Logger log = LoggerFactory.getLogger(MessageRepair.class);

  private final SourceRows allReplicas;
  private final StoredMessages target;
  private final SuspectFinder finder;
  private final Optional<TruncationCheck> truncation;
  private final Runnable onRead;
  private boolean succeeded = true;

  /** {@code truncation} is empty if the operator has allowed mass deletions. */
  MessageRepair(
      SourceRows source,
      StoredMessages target,
      SuspectFinder finder,
      Optional<TruncationCheck> truncation,
      Runnable onRead) {
    this.truncation = truncation;
    this.allReplicas = source.fromAllReplicas();
    this.target = target;
    this.finder = finder;
    this.onRead = onRead;
  }

  /** Whether all keys so far were equal after their repair. */
  boolean succeeded() {
    return succeeded;
  }

  void repair(List<RowKey> keys) {
    onRead.run();
    for (List<RowKey> some : keys.stream().gather(windowFixed(TableReader.MAX_LOOKS)).toList()) {
      List<Look> extra = new ArrayList<>();
      for (Look look : finder.look(some, onRead)) {
        if (look.difference().isEmpty()) {
          continue;
        }
        switch (look.wanted()) {
          case Wanted.Present row -> write(row, look);
          case Wanted.Absent _ -> extra.add(look);
          case Wanted.Unfit _ -> refuse();
        }
      }
      delete(extra);
    }
  }

  private void write(Wanted.Present row, Look look) {
    if (look.stored().isEmpty()) {
      if (!target.append(List.of(row)).isEmpty()) {
        refuse();
        return;
      }
    } else if (look.origin().isEmpty() || look.rival().filter(this::exists).isPresent()) {
      refuse();
      return;
    } else {
      target.replace(row);
    }
    // An append loses against a deletion or an edit that a read does not show.
    succeeded &= finder.stored(row.key()).equals(Optional.of(row.message()));
    onRead.run();
  }

  private boolean exists(RowKey key) {
    return !(allReplicas.look(List.of(key), onRead).getFirst() instanceof Wanted.Absent);
  }

  /**
   * Deletes the messages whose rows are absent in a read of all the source's replicas. A quorum is
   * not enough, because a deletion in Weir is final.
   */
  private void delete(List<Look> extra) {
    if (extra.isEmpty()) {
      return;
    }
    List<Wanted> confirmed = allReplicas.look(extra.stream().map(Look::key).toList(), onRead);
    List<Message> gone = new ArrayList<>();
    for (int i = 0; i < extra.size(); i++) {
      if (confirmed.get(i) instanceof Wanted.Absent) {
        gone.add(extra.get(i).stored().orElseThrow());
      } else {
        succeeded = false;
      }
    }
    if (gone.isEmpty()) {
      return;
    }
    RowKey first = extra.getFirst().key();
    List<MessageId> ids = gone.stream().map(Message::id).toList();
    if (truncation.filter(check -> check.suspects(first.channel(), ids)).isPresent()) {
      refuse();
    } else {
      target.delete(first.channel(), gone);
    }
  }

  /** The log shows no stored value, so it names neither the row nor its fault. */
  private void refuse() {
    if (succeeded) {
      log.warn("a row cannot be copied; weir copy compare names it");
    }
    succeeded = false;
  }
}
