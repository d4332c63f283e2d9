package dev.weir.node.store;

import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Removes orphan edits: rows left by an edit of a deleted message, which every read would fetch and
 * discard. Runs in the background; after a failure, a later read triggers it again.
 *
 * <p>Such a row may also await its append, from a remote region or a later import. Removing it
 * would then delete the message. The edit's timestamp is no guide, because imports carry old edits.
 * A row is therefore removed only if this node has seen it unchanged for {@code scrubAfter} and no
 * replica has the message. The tombstone has the edit's timestamp, so a later edit survives.
 */
final class Scrubber {

  /** With more orphan edits than this, entries may be evicted before they are old enough. */
  private static final int MAX_SIGHTINGS = 10_000;

  private record HalfRow(ChannelId channel, MessageId id, long editedAtMicros) {}

  private final Database database;
  private final SelectEverywhere everywhere;
  private final DeleteMessages deleteMessages;
  private final InstantSource wall;
  private final Duration scrubAfter;
  private final StoreEvents events;
  private final Recent<HalfRow, Long> firstSeenMillis = new Recent<>(MAX_SIGHTINGS);
  private final Attempts<HalfRow> attempts;

  Scrubber(Database database, InstantSource wall, Duration scrubAfter, StoreEvents events) {
    this.database = database;
    this.everywhere = new SelectEverywhere(database, events);
    this.deleteMessages = new DeleteMessages(database);
    this.wall = wall;
    this.scrubAfter = scrubAfter;
    this.events = events;
    this.attempts = new Attempts<>(wall);
  }

  /** Reports a row that was read. Returns whether its removal was started. */
  boolean found(ChannelId channel, StoredRow row) {
    OptionalLong edited = row.loneEditMicros();
    if (edited.isEmpty()) {
      return false;
    }
    HalfRow half = new HalfRow(channel, row.id(), edited.getAsLong());
    long now = wall.millis();
    boolean known = now - firstSeenMillis.getOrPut(half, now) >= scrubAfter.toMillis();
    if (!known || !attempts.begin(half)) {
      return false;
    }
    var _ =
        everywhere
            .loneEditMicros(channel, row.id())
            .thenCompose(written -> remove(half, written))
            .whenComplete((removed, error) -> {
              attempts.end();
              if (error != null) {
                events.happened(StoreEvent.SCRUB_FAILED);
              } else if (removed) {
                events.happened(StoreEvent.HALF_ROW_SCRUBBED);
              }
            });
    return true;
  }

  private CompletionStage<Boolean> remove(HalfRow half, OptionalLong writtenMicros) {
    if (writtenMicros.isEmpty() || writtenMicros.getAsLong() != half.editedAtMicros) {
      return CompletableFuture.completedStage(false);
    }
    return database
        .writeUnattended(
            deleteMessages.bind(
                half.channel, Bucket.of(half.id), List.of(half.id), half.editedAtMicros))
        .thenApply(done -> true);
  }
}
