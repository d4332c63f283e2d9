package dev.weir.node.coalesce;

import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.node.sharedanswers.PagePart;
import java.util.List;
import java.util.Optional;

/**
 * Pure functions that cut one tail read's answer out of another's page. A tail read asks for the
 * messages after or since a cursor.
 *
 * <p>An {@code After} page is complete from its cursor to its newest message. A {@code Since} page
 * is complete from its oldest message to the present.
 */
final class TailReads {

  /** An index range of a page, and the lowest id down to which it is complete. */
  private record Run(int from, int to, MessageId seen) {}

  private TailReads() {}

  /** Empty if the request is no tail read. */
  static Optional<MessageId> cursorOf(History wanted) {
    return switch (wanted.slice()) {
      case Slice.After(MessageId id) -> Optional.of(id);
      case Slice.Since(MessageId id) -> Optional.of(id);
      case Slice.Newest _, Slice.Before _, Slice.Around _ -> Optional.empty();
    };
  }

  /** The oldest messages above a cursor, which must not be below the page's cursor. */
  static Optional<PagePart> after(History asked, Page page, MessageId cursor, int limit) {
    int above = countAbove(page.messages(), cursor);
    boolean held =
        isWhole(asked, page)
            || (asked.slice() instanceof Slice.Since
                ? above < page.messages().size()
                : above >= limit);
    if (!held) {
      return Optional.empty();
    }
    MessageId seen = above == 0 ? next(cursor) : page.messages().get(above - 1).id();
    return Optional.of(part(page, cursor, new Run(Math.max(0, above - limit), above, seen)));
  }

  /** The newest messages above a cursor, which must not be below the page's cursor. */
  static Optional<PagePart> since(History asked, Page page, MessageId cursor, int limit) {
    int above = countAbove(page.messages(), cursor);
    boolean held =
        isWhole(asked, page)
            || (asked.slice() instanceof Slice.Since
                && (above >= limit || above < page.messages().size()));
    if (!held) {
      return Optional.empty();
    }
    MessageId seen = above < limit ? next(cursor) : page.messages().get(limit - 1).id();
    return Optional.of(part(page, cursor, new Run(0, Math.min(above, limit), seen)));
  }

  /** Whether the page holds every message above its own cursor. */
  private static boolean isWhole(History asked, Page page) {
    return page.messages().size() < asked.limit() && !page.partial();
  }

  private static PagePart part(Page page, MessageId cursor, Run run) {
    if (page.newer().isEmpty()) {
      // The channel has never held a message.
      return new PagePart(0, 0, Optional.empty(), Optional.empty(), false);
    }
    List<Message> messages = page.messages();
    MessageId newest = run.from == run.to ? cursor : messages.get(run.from).id();
    return new PagePart(
        run.from,
        run.to,
        Optional.of(new Slice.Before(run.seen)),
        Optional.of(new Slice.After(newest)),
        false);
  }

  /** Counts the messages above an id. The list is sorted newest first. */
  private static int countAbove(List<Message> messages, MessageId id) {
    int low = 0;
    int high = messages.size();
    while (low < high) {
      int middle = (low + high) >>> 1;
      if (messages.get(middle).id().compareTo(id) > 0) {
        low = middle + 1;
      } else {
        high = middle;
      }
    }
    return low;
  }

  private static MessageId next(MessageId id) {
    return id.value() == Long.MAX_VALUE ? id : new MessageId(id.value() + 1);
  }
}
