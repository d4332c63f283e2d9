package dev.weir.messages;

import java.util.List;
import java.util.Optional;

/**
 * Deleted messages that an import must not restore.
 *
 * @param below all messages below this id were deleted
 * @param ids individually deleted ids, ascending; at the maximum of {@value #MAX_IDS}, more may
 *     follow
 */
public record ImportDeletions(Optional<MessageId> below, List<MessageId> ids) implements Answer {

  /** The maximum number of ids per answer. */
  public static final int MAX_IDS = 1_000;

  public ImportDeletions {
    ids = List.copyOf(ids);
  }

  /** Whether the answer lists all deletions from the requested id on. */
  public boolean isWhole() {
    return ids.size() < MAX_IDS;
  }
}
