package dev.weir.node.store;

import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Turns scan results into pages and chooses their cursors.
 *
 * <p>The older cursor continues where the scan stopped. The newer cursor starts at the page's
 * newest message, so a follower gets every greater id. Lower ids may be stored late; the client
 * finds them by rereading the channel's end.
 */
final class PageCursors {

  private PageCursors() {}

  /** The page of a downward scan from the channel's end. */
  static Page newest(ScanResult down) {
    return down.messages().isEmpty() && !down.isCut()
        ? Page.EMPTY
        : downwards(down, before(down.edge()));
  }

  /** The page of a downward scan from below {@code id}. */
  static Page before(MessageId id, ScanResult down) {
    return downwards(down, before(id.value()));
  }

  /**
   * The page of a downward scan from the channel's end to above {@code id}. If the scan got that
   * far, the older cursor continues with {@code id} itself.
   */
  static Page since(MessageId id, ScanResult down) {
    long seen = down.end() == ScanResult.End.NOTHING_FURTHER ? next(id.value()) : down.edge();
    MessageId newest = down.messages().isEmpty() ? id : down.messages().getFirst().id();
    return new Page(
        down.messages(),
        Optional.of(new Slice.Before(new MessageId(seen))),
        Optional.of(new Slice.After(newest)),
        down.isCut());
  }

  /** The page of an upward scan from above {@code id}. */
  static Page after(MessageId id, ScanResult up) {
    long oldest =
        up.messages().isEmpty() ? next(id.value()) : up.messages().getFirst().id().value();
    return new Page(
        up.messages().reversed(),
        Optional.of(new Slice.Before(new MessageId(oldest))),
        Optional.of(continuing(up, id)),
        up.isCut());
  }

  /**
   * Joins a downward scan from {@code id} and an upward scan from above it. The upper part is
   * trimmed to fit the frame.
   */
  static Page around(MessageId id, ScanResult down, ScanResult up) {
    ScanResult upper = fitting(up, id, Page.MAX_BYTES - bytes(down.messages()));
    List<Message> messages = new ArrayList<>(upper.messages().reversed());
    messages.addAll(down.messages());
    MessageId newest = messages.isEmpty() ? id : messages.getFirst().id();
    return new Page(
        messages,
        older(down),
        Optional.of(continuing(upper, newest)),
        down.isCut() || upper.isCut());
  }

  private static Page downwards(ScanResult down, Slice.After whenEmpty) {
    Slice.After newer =
        down.messages().isEmpty() ? whenEmpty : new Slice.After(down.messages().getFirst().id());
    return new Page(down.messages(), older(down), Optional.of(newer), down.isCut());
  }

  private static Optional<Slice.Before> older(ScanResult down) {
    return down.end() == ScanResult.End.NOTHING_FURTHER
        ? Optional.empty()
        : Optional.of(new Slice.Before(new MessageId(down.edge())));
  }

  private static Slice.After continuing(ScanResult up, MessageId otherwise) {
    if (up.isCut()) {
      return new Slice.After(new MessageId(up.edge()));
    }
    return new Slice.After(up.messages().isEmpty() ? otherwise : up.messages().getLast().id());
  }

  private static ScanResult fitting(ScanResult up, MessageId below, long maxBytes) {
    long left = maxBytes;
    List<Message> kept = new ArrayList<>();
    for (Message message : up.messages()) {
      left -= message.body().bytes();
      if (left < 0) {
        MessageId edge = kept.isEmpty() ? below : kept.getLast().id();
        return new ScanResult(kept, ScanResult.End.CUT, edge.value());
      }
      kept.add(message);
    }
    return up;
  }

  private static long bytes(List<Message> messages) {
    return messages.stream().mapToLong(message -> message.body().bytes()).sum();
  }

  private static Slice.After before(long id) {
    return new Slice.After(new MessageId(id == Long.MIN_VALUE ? id : id - 1));
  }

  private static long next(long id) {
    return id == Long.MAX_VALUE ? id : id + 1;
  }
}
