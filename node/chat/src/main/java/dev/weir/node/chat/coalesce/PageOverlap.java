package dev.weir.node.chat.coalesce;

import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.node.foundation.requests.CoalescedAnswer.PagePart;
import java.util.List;
import java.util.Optional;

/**
 * Pure functions that find one read's answer in another read's page. The newest 25 messages are
 * among the newest 50. A tail read asks for the messages after or since a cursor; they may be on a
 * page with an older cursor.
 *
 * <p>An {@code After} page is complete from its cursor to its newest message. A {@code Since} page
 * is complete from its oldest message to the present.
 */
final class PageOverlap {

  private PageOverlap() {}

  /** Whether the page may cover the wanted read. For tail reads, only the answer can confirm it. */
  static boolean mayHold(History page, History wanted) {
    Optional<MessageId> from = cursorOf(page);
    Optional<MessageId> cursor = cursorOf(wanted);
    if (from.isPresent() && cursor.isPresent()) {
      return !isBelow(cursor.get(), from.get());
    }
    return page.slice() instanceof Slice.Around
        ? page.equals(wanted)
        : page.slice().equals(wanted.slice()) && wanted.limit() <= page.limit();
  }

  /** The wanted part of a page; empty if the page does not cover all of it. */
  static Optional<PagePart> part(History asked, Page page, History wanted) {
    return switch (wanted.slice()) {
      case Slice.After(MessageId after, _) -> after(asked, page, after, wanted.limit());
      case Slice.Since(MessageId since) -> since(asked, page, since, wanted.limit());
      case Slice.Newest _, Slice.Before _, Slice.Around _ ->
          Optional.of(first(page, wanted.limit()));
    };
  }

  /** The newest {@code limit} messages of a page. */
  private static PagePart first(Page page, int limit) {
    List<Message> messages = page.messages();
    if (messages.size() <= limit) {
      return new PagePart(0, messages.size(), page.older(), page.newer(), page.partial());
    }
    Slice.Before older = new Slice.Before(messages.get(limit - 1).id());
    return new PagePart(0, limit, Optional.of(older), page.newer(), false);
  }

  private static boolean isBelow(MessageId one, MessageId other) {
    return one.compareTo(other) < 0;
  }

  /** An index range of a page, and the lowest id down to which it is complete. */
  private record Run(int from, int to, MessageId seen) {}

  /** Empty if the request is no tail read. */
  static Optional<MessageId> cursorOf(History wanted) {
    return switch (wanted.slice()) {
      case Slice.After(MessageId id, _) -> Optional.of(id);
      case Slice.Since(MessageId id) -> Optional.of(id);
      case Slice.Newest _, Slice.Before _, Slice.Around _ -> Optional.empty();
    };
  }

  /** The oldest messages above a cursor, which must not be below the page's cursor. */
  private static Optional<PagePart> after(History asked, Page page, MessageId cursor, int limit) {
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
    return Optional.of(partOf(page, cursor, new Run(Math.max(0, above - limit), above, seen)));
  }

  /** The newest messages above a cursor, which must not be below the page's cursor. */
  private static Optional<PagePart> since(History asked, Page page, MessageId cursor, int limit) {
    int above = countAbove(page.messages(), cursor);
    boolean held =
        isWhole(asked, page)
            || (asked.slice() instanceof Slice.Since
                && (above >= limit || above < page.messages().size()));
    if (!held) {
      return Optional.empty();
    }
    MessageId seen = above < limit ? next(cursor) : page.messages().get(limit - 1).id();
    return Optional.of(partOf(page, cursor, new Run(0, Math.min(above, limit), seen)));
  }

  /** Whether the page holds every message above its own cursor. */
  private static boolean isWhole(History asked, Page page) {
    return page.messages().size() < asked.limit() && !page.partial();
  }

  private static PagePart partOf(Page page, MessageId cursor, Run run) {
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
