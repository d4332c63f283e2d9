package dev.weir.client;

import dev.weir.client.CursorState.RescanResult;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.transport.RequestDispatcher;
import dev.weir.client.transport.RequestDispatcher.Sender;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads pages so that an application following {@link Page#newer} misses no message. The race:
 *
 * <pre>
 *  1. m1 gets its id, but its append is slow
 *  2. m2 gets a higher id, and is stored
 *  3. the application reads m2 and the cursor "after m2"
 *  4. m1 is stored, below the cursor
 * </pre>
 *
 * <p>Each returned cursor holds a {@link CursorState}. With the next page, the client rescans the
 * recent part of the channel and adds undelivered messages. A {@link Slice.After} that the
 * application built from an id yields only the messages above that id.
 *
 * <p>Thread-safe and non-blocking.
 */
final class CursorReader {

  /** How long a page waits for its rescans. A failed rescan is repeated later. */
  private static final Duration RESCAN_TIMEOUT = Duration.ofSeconds(1);

  private final Sender pages;
  private final Sender rescans;
  private final Ticker ticker;
  private final LongUnaryOperator nodeMillis;

  /** Coalesced reads get the same reply, so they can share a cursor and its state too. */
  private volatile @Nullable Tracked lastTracked;

  /** The result of {@link #trackCursor} for a reply without rescans. */
  private record Tracked(History request, Reply reply, Reply result) {}

  /**
   * Creates a reader.
   *
   * @param rescans sends rescans, which are exempt from the application's in-flight limit
   * @param nodeMillis converts ticker time to node time
   */
  CursorReader(Sender pages, Sender rescans, Ticker ticker, LongUnaryOperator nodeMillis) {
    this.pages = pages;
    this.rescans = rescans;
    this.ticker = ticker;
    this.nodeMillis = nodeMillis;
  }

  /**
   * Reads a page.
   *
   * @param callbacks completes the outcome
   * @param receipts receives the session tokens of rescans
   * @param then maps the reply, which saves the caller a stage
   */
  <T> CompletableFuture<T> readPage(
      History request,
      Call call,
      Executor callbacks,
      Consumer<Receipt> receipts,
      Function<Reply, T> then) {
    long sentNanos = ticker.nanos();
    Optional<CursorState> known;
    try {
      known = progress(request);
    } catch (WeirException e) {
      return CompletableFuture.failedFuture(e);
    }
    // Without the cursor's state, the reads of followers at one id coalesce.
    History plain =
        known.isEmpty()
            ? request
            : above(known.get().position(), request.channel(), request.limit());
    CompletableFuture<Reply> page = pages.submit(Query.of(plain, call), call.deadline(), callbacks);
    long now = known.isEmpty() ? 0 : nodeMillis.applyAsLong(sentNanos);
    List<Rescan> due = known.isEmpty() ? List.of() : known.get().due(now);
    // Rescans are exempt from the in-flight limit, so a refused page must start none.
    if (due.isEmpty() || page.isCompletedExceptionally()) {
      return RequestDispatcher.mapped(
          page, reply -> then.apply(trackCursorOnce(request, reply, known, sentNanos)));
    }
    CompletableFuture<List<RescanResult>> results = CompletableFuture.completedFuture(List.of());
    for (Rescan rescan : due) {
      results =
          results.thenCombine(
              runRescan(rescan, known.orElseThrow(), now, call, callbacks), CursorReader::and);
    }
    CompletableFuture<List<RescanResult>> rescanned = results;
    // A failed page does not wait for the rescans.
    return RequestDispatcher.mapped(
        page.thenCompose(reply ->
            rescanned.thenApply(all -> {
              all.forEach(one -> receipts.accept(tokenOf(one)));
              return trackCursor(request, reply, known, all, now);
            })),
        then);
  }

  private static Optional<CursorState> progress(History request) {
    if (!(request.slice() instanceof Slice.After cursor) || cursor.progress().isEmpty()) {
      return Optional.empty();
    }
    Slice.Progress progress = cursor.progress().get();
    CursorState state =
        progress instanceof CursorState own ? own : SerializedCursor.parse(progress.token());
    if (!state.channel().equals(request.channel()) || state.position() != cursor.id().value()) {
      throw WeirException.invalid(
          "the cursor is for channel %s after id %d, not for channel %s after id %s"
              .formatted(state.channel(), state.position(), request.channel(), cursor.id()));
    }
    return Optional.of(state);
  }

  private static History above(long id, ChannelId channel, int limit) {
    return new History(channel, new Slice.After(new MessageId(id)), limit);
  }

  /** Returns a page that was joined from several with a cursor that tracks all of it. */
  Page track(History request, Page joined, long sentNanos) {
    return CursorState.begin(request, joined, nodeMillis.applyAsLong(sentNanos));
  }

  /** Completes with an empty result if the read fails. */
  private CompletableFuture<Optional<RescanResult>> runRescan(
      Rescan rescan, CursorState state, long nowMillis, Call call, Executor callbacks) {
    Deadline rescanDeadline = Deadline.in(RESCAN_TIMEOUT, ticker);
    Deadline deadline =
        rescanDeadline.atNanos() - call.deadline().atNanos() < 0 ? rescanDeadline : call.deadline();
    History again = above(state.readFrom(rescan, nowMillis), state.channel(), History.MAX_LIMIT);
    return rescans
        .submit(Query.of(again, call.within(deadline)), deadline, callbacks)
        .handle((reply, failure) ->
            failure == null
                    && reply instanceof Reply.Answered answered
                    && answered.answer() instanceof Page page
                ? Optional.of(new RescanResult(rescan, page, answered.receipt()))
                : Optional.empty());
  }

  private static List<RescanResult> and(List<RescanResult> some, Optional<RescanResult> another) {
    return Stream.concat(some.stream(), another.stream()).toList();
  }

  /** Keeps only the session token. The page's own receipt reports degradation. */
  private static Receipt tokenOf(RescanResult results) {
    return new Receipt(results.receipt().token(), Optional.empty(), Optional.empty());
  }

  @SuppressWarnings("ReferenceEquality") // Equal replies of different requests may differ in age.
  private Reply trackCursorOnce(
      History request, Reply reply, Optional<CursorState> known, long sentNanos) {
    Tracked last = lastTracked;
    if (last != null && last.reply == reply && last.request.equals(request)) {
      return last.result;
    }
    Reply result = trackCursor(request, reply, known, List.of(), nodeMillis.applyAsLong(sentNanos));
    lastTracked = new Tracked(request, reply, result);
    return result;
  }

  private static Reply trackCursor(
      History request,
      Reply reply,
      Optional<CursorState> known,
      List<RescanResult> results,
      long sentMillis) {
    if (!(reply instanceof Reply.Answered answered && answered.answer() instanceof Page page)) {
      return reply;
    }
    Page tracked =
        known.isPresent()
            ? known.get().next(page, request.limit(), results, sentMillis)
            : CursorState.begin(request, page, sentMillis);
    return new Reply.Answered(tracked, answered.receipt());
  }
}
