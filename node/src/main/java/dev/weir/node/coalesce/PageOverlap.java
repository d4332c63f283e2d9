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
 * Pure functions that find one read's answer in another read's page. The newest 25 messages are
 * among the newest 50. A tail read's messages may be on a page with an older cursor.
 */
final class PageOverlap {

  private PageOverlap() {}

  /** Whether the page may cover the wanted read. For tail reads, only the answer can confirm it. */
  static boolean mayHold(History page, History wanted) {
    Optional<MessageId> from = TailReads.cursorOf(page);
    Optional<MessageId> cursor = TailReads.cursorOf(wanted);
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
      case Slice.After(MessageId after) -> TailReads.after(asked, page, after, wanted.limit());
      case Slice.Since(MessageId since) -> TailReads.since(asked, page, since, wanted.limit());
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
}
