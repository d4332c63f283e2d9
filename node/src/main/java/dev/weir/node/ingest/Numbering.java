package dev.weir.node.ingest;

import dev.weir.messages.MessageId;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;

/**
 * Gives ids to entries that arrive sorted by channel and time. An entry without a snowflake gets a
 * positional id: its time, {@link MessageId#IMPORT_WORKER}, and its place within the millisecond.
 */
final class Numbering {

  /** Ids of one millisecond among which a repetition is noticed. */
  private static final int MAX_SEEN = 10_000;

  /** What becomes of an entry. */
  sealed interface Result {}

  /**
   * The entry is a message.
   *
   * @param alias the id under which a release that ignores the source's ids stores the entry
   */
  record Numbered(MessageId id, Optional<MessageId> alias) implements Result {}

  /** The entry repeats an earlier one. */
  record Repeated() implements Result {}

  /** The entry can have no id. */
  record Refused(String reason) implements Result {}

  private record Seen(Location location, long author, int contentHash, OptionalLong edited) {}

  private Map<String, Seen> bySourceId = new HashMap<>();
  private Map<MessageId, Seen> byId = new HashMap<>();
  private long channel;
  private long millis = Long.MIN_VALUE;
  private int position;

  Result next(Entry entry) {
    if (entry.channel().value() != channel || entry.millis() != millis) {
      channel = entry.channel().value();
      millis = entry.millis();
      position = 0;
      bySourceId = new HashMap<>();
      byId = new HashMap<>();
    }
    Seen seen =
        new Seen(
            entry.location(),
            entry.author(),
            entry.body().content().hashCode(),
            entry.editedMicros());
    Seen namesake = bySourceId.get(entry.sourceId());
    if (namesake != null && isRepetition(namesake, seen)) {
      position += entry.isBasic() ? 1 : 0; // Every basic line has a position, in every release.
      return new Repeated();
    }
    Optional<MessageId> positional = nextPositional();
    if (entry.id().isEmpty() && positional.isEmpty()) {
      return new Refused(
          "channel %s has more than %,d messages at %s"
              .formatted(
                  entry.channelLabel(), MessageId.MAX_SEQUENCE + 1, Instant.ofEpochMilli(millis)));
    }
    MessageId id =
        entry.id().isPresent() ? new MessageId(entry.id().getAsLong()) : positional.orElseThrow();
    Seen first = byId.size() < MAX_SEEN ? byId.putIfAbsent(id, seen) : byId.get(id);
    if (first != null) {
      return isRepetition(first, seen)
          ? new Repeated()
          : new Refused("id %s belongs to another message, at %s".formatted(id, first.location));
    }
    if (!entry.sourceId().isEmpty()) {
      bySourceId.putIfAbsent(entry.sourceId(), seen);
    }
    return new Numbered(id, positional.filter(other -> entry.isBasic() && !other.equals(id)));
  }

  private Optional<MessageId> nextPositional() {
    return position > MessageId.MAX_SEQUENCE
        ? Optional.empty()
        : Optional.of(MessageId.of(millis, 0, MessageId.IMPORT_WORKER, position++));
  }

  private static boolean isRepetition(Seen first, Seen second) {
    return first.author == second.author
        && (first.contentHash == second.contentHash || !first.edited.equals(second.edited));
  }
}
