package dev.weir.client;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.NoSuchElementException;
import java.util.Optional;

/** Walks through a channel's history for {@link Channel#stream}, and reads each page when due. */
final class HistoryIterator implements Iterator<Message> {

  /** Doubles with each page, because many callers want only the first few messages. */
  private static final int FIRST_LIMIT = 125;

  private final Channel channel;
  private final boolean forwards;

  /** Only higher ids are wanted. */
  private final long bound;

  private final Deque<Message> read = new ArrayDeque<>();
  private Optional<Slice> next;
  private int limit = FIRST_LIMIT;

  HistoryIterator(Channel channel, Slice first) {
    if (first instanceof Slice.Around) {
      throw WeirException.invalid(
          "%s has no direction; stream Slice.before and Slice.after".formatted(first.token()));
    }
    this.channel = channel;
    this.forwards = first instanceof Slice.After;
    this.bound = first instanceof Slice.Since since ? since.id().value() : Long.MIN_VALUE;
    this.next = Optional.of(first instanceof Slice.After after ? Slice.after(after.id()) : first);
  }

  @Override
  public boolean hasNext() {
    while (read.isEmpty() && next.isPresent()) {
      Page page = channel.page(next.get(), limit);
      if (PageFiller.isStalled(next.get(), page)) {
        throw new WeirException(
                ErrorCode.DEADLINE_EXCEEDED,
                "channel %s has too many recently deleted messages %s"
                    .formatted(channel.id(), next.get().token().replace('.', ' ')))
            .withAdvice("Go on in two minutes, or stream from the newest message.");
      }
      page.messages().stream()
          .filter(message -> message.id().value() > bound)
          .forEach(forwards ? read::addFirst : read::addLast);
      boolean ended = !page.partial() && page.messages().size() < limit;
      next = ended ? Optional.empty() : following(page);
      limit = Math.min(2 * limit, History.MAX_LIMIT);
    }
    return !read.isEmpty();
  }

  /** Leaves out a cursor's late messages, which would break the order. */
  private Optional<Slice> following(Page page) {
    return forwards
        ? page.newer().map(newer -> Slice.after(newer.id()))
        : page.older().map(Slice.Before::id).filter(id -> id.value() > bound).map(Slice::before);
  }

  @Override
  public Message next() {
    if (!hasNext()) {
      throw new NoSuchElementException();
    }
    return read.removeFirst();
  }
}
