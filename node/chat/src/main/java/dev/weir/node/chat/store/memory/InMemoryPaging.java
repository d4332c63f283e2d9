package dev.weir.node.chat.store.memory;

import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.node.chat.store.ScanResult;
import java.util.Iterator;
import java.util.List;

/** Builds pages from rows in memory, with the same cursors and limits as the CQL store. */
public final class InMemoryPaging {

  private static final int HALF_PAGE_BYTES = Page.MAX_BYTES / 2;

  /** The live messages of one channel. */
  public interface Rows {

    /** Whether the channel is empty; its page then has no cursors. */
    boolean isEmpty();

    /** The messages at or below an id, newest first. */
    Iterator<Message> down(long from);

    /** The messages at or above an id, oldest first. */
    Iterator<Message> up(long from);
  }

  private InMemoryPaging() {}

  public static Page page(History request, Rows rows) {
    if (rows.isEmpty()) {
      return Page.EMPTY;
    }
    int limit = request.limit();
    return switch (request.slice()) {
      case Slice.Newest() ->
          ScanResult.newestPage(down(rows, Long.MAX_VALUE, limit, Page.MAX_BYTES));
      case Slice.Before(MessageId id) -> ScanResult.pageBefore(id, below(rows, id.value(), limit));
      case Slice.After(MessageId id, _) ->
          ScanResult.pageAfter(id, above(rows, id.value(), limit, Page.MAX_BYTES));
      case Slice.Since(MessageId id) -> ScanResult.pageSince(id, downTo(rows, id.value(), limit));
      case Slice.Around(MessageId id) -> {
        int atOrBelow = (limit + 1) / 2;
        yield ScanResult.pageAround(
            id,
            down(rows, id.value(), atOrBelow, HALF_PAGE_BYTES),
            above(rows, id.value(), limit - atOrBelow, HALF_PAGE_BYTES));
      }
    };
  }

  private static ScanResult below(Rows rows, long id, int limit) {
    return id == Long.MIN_VALUE ? nothing(id) : down(rows, id - 1, limit, Page.MAX_BYTES);
  }

  private static ScanResult above(Rows rows, long id, int limit, int maxBytes) {
    return id == Long.MAX_VALUE
        ? nothing(id)
        : scan(rows.up(id + 1), id + 1, Long.MIN_VALUE, new ScanResult.Builder(limit, maxBytes));
  }

  private static ScanResult down(Rows rows, long from, int limit, int maxBytes) {
    return scan(rows.down(from), from, Long.MIN_VALUE, new ScanResult.Builder(limit, maxBytes));
  }

  private static ScanResult downTo(Rows rows, long bound, int limit) {
    ScanResult.Builder builder = new ScanResult.Builder(limit, Page.MAX_BYTES);
    return bound == Long.MAX_VALUE
        ? nothing(bound)
        : scan(rows.down(Long.MAX_VALUE), Long.MAX_VALUE, bound + 1, builder);
  }

  private static ScanResult nothing(long edge) {
    return new ScanResult(List.of(), ScanResult.End.NOTHING_FURTHER, edge);
  }

  private static ScanResult scan(
      Iterator<Message> messages, long from, long least, ScanResult.Builder builder) {
    long edge = from;
    while (messages.hasNext()) {
      Message message = messages.next();
      if (message.id().value() < least) {
        break;
      }
      ScanResult.Builder.Outcome outcome = builder.offer(message);
      if (outcome != ScanResult.Builder.Outcome.TAKEN) {
        ScanResult.End end =
            outcome == ScanResult.Builder.Outcome.FULL ? ScanResult.End.FULL : ScanResult.End.CUT;
        return builder.build(end, edge);
      }
      edge = message.id().value();
    }
    return builder.build(ScanResult.End.NOTHING_FURTHER, edge);
  }
}
