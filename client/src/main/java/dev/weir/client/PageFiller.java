package dev.weir.client;

import dev.weir.messages.Call;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Slice;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * Completes a {@linkplain Page#partial partial} page with further reads. A node ends a page early
 * if it meets many deleted messages, so a channel could otherwise look empty after a raid.
 *
 * <p>The page stays partial if a read fails or stalls, or if the deadline leaves less time than the
 * previous read took. An instance fills one page, with one read at a time.
 */
final class PageFiller {

  /** A cursor that a node holds back moves only with the clock, by less than this in one read. */
  private static final long CREEP_MILLIS = 5_000;

  private final RequestHandler requests;
  private final CursorReader cursors;
  private final Ticker ticker;
  private final History request;
  private final Call call;
  private final long startNanos;
  private final NavigableMap<MessageId, Message> messages = new TreeMap<>();
  private final CompletableFuture<Page> filled = new CompletableFuture<>();

  private Optional<Slice.Before> older = Optional.empty();
  private Optional<Slice.After> newer = Optional.empty();

  /** How many messages the page lacks at each end. */
  private int missingOlder;

  private int missingNewer;
  private long sentNanos;
  private boolean stalled;

  /** {@code startNanos} is when the first read was sent. */
  PageFiller(
      RequestHandler requests,
      CursorReader cursors,
      Ticker ticker,
      History request,
      Call call,
      long startNanos) {
    this.requests = requests;
    this.cursors = cursors;
    this.ticker = ticker;
    this.request = request;
    this.call = call;
    this.startNanos = startNanos;
    this.sentNanos = startNanos;
  }

  /** Reads the first page too, whose failure is that of the result. */
  CompletionStage<Page> read() {
    CompletionStage<?> unused =
        requests
            .handle(request, call)
            .whenComplete((first, failure) -> {
              if (failure != null) {
                filled.completeExceptionally(WeirException.of(failure));
              } else if (first.answer().partial()) {
                begin(first.answer());
              } else {
                filled.complete(first.answer());
              }
            });
    return filled;
  }

  /** Goes on from the request's own page, which is partial. */
  CompletionStage<Page> fill(Page first) {
    begin(first);
    return filled;
  }

  private void begin(Page first) {
    add(first.messages());
    older = first.older();
    newer = isFollowing() ? first.newer() : first.newer().map(each -> new Slice.After(each.id()));
    int limit = request.limit();
    if (request.slice() instanceof Slice.Around around) {
      missingOlder = (limit + 1) / 2 - messages.headMap(around.id(), true).size();
      missingNewer = limit / 2 - messages.tailMap(around.id(), false).size();
    } else if (isFollowing()) {
      missingNewer = limit - messages.size();
      stalled = isStalled(request.slice(), first);
    } else {
      missingOlder = limit - messages.size();
    }
    next();
  }

  /** The reads of a follower keep its cursor up to date by themselves. */
  private boolean isFollowing() {
    return request.slice() instanceof Slice.After;
  }

  /**
   * Whether a read towards the present has got stuck in recently deleted messages. A node keeps the
   * cursor of such a page a minute in the past, so another read would repeat the costly scan.
   */
  static boolean isStalled(Slice asked, Page page) {
    if (!(asked instanceof Slice.After after) || !page.partial() || !page.messages().isEmpty()) {
      return false;
    }
    return page.newer()
        .filter(next ->
            next.id().equals(after.id())
                || (next.progress().isPresent()
                    && next.id().unixMillis() - after.id().unixMillis() < CREEP_MILLIS))
        .isPresent();
  }

  private void add(List<Message> more) {
    more.forEach(message -> messages.put(message.id(), message));
  }

  private void next() {
    boolean needsOlder = missingOlder > 0 && older.isPresent();
    boolean needsNewer = missingNewer > 0 && newer.isPresent();
    if (!needsOlder && !needsNewer) {
      finish(/* partial= */ false);
    } else if (stalled || call.deadline().leftNanos(ticker) <= ticker.nanos() - sentNanos) {
      finish(/* partial= */ true);
    } else if (needsOlder) {
      read(older.orElseThrow(), missingOlder, this::onOlder);
    } else {
      read(newer.orElseThrow(), missingNewer, this::onNewer);
    }
  }

  private void read(Slice slice, int limit, Consumer<Page> then) {
    sentNanos = ticker.nanos();
    CompletionStage<Page> unused =
        requests
            .history(new History(request.channel(), slice, limit), call)
            .whenComplete((page, failure) -> {
              if (failure == null) {
                then.accept(page);
                next();
              } else {
                finish(/* partial= */ true);
              }
            });
  }

  private void onOlder(Page page) {
    add(page.messages());
    older = page.older();
    missingOlder = page.partial() ? missingOlder - page.messages().size() : 0;
    if (request.slice() instanceof Slice.Since since
        && older.filter(each -> each.id().compareTo(since.id()) > 0).isEmpty()) {
      // The read has passed the bound, which a cursor does not carry.
      messages.headMap(since.id(), true).clear();
      older = Optional.of(new Slice.Before(new MessageId(since.id().value() + 1)));
      missingOlder = 0;
    }
  }

  private void onNewer(Page page) {
    stalled = isStalled(newer.orElseThrow(), page);
    add(page.messages());
    newer =
        page.newer().or(() -> newer).map(each -> isFollowing() ? each : new Slice.After(each.id()));
    missingNewer = page.partial() ? missingNewer - page.messages().size() : 0;
  }

  private void finish(boolean partial) {
    if (!isFollowing() && !messages.isEmpty()) {
      // The first page of a Since may have been empty, and have left its cursor at the bound.
      MessageId newest = messages.lastKey();
      newer =
          newer
              .filter(each -> each.id().compareTo(newest) > 0)
              .or(() -> Optional.of(new Slice.After(newest)));
    }
    var page = new Page(List.copyOf(messages.descendingMap().values()), older, newer, partial);
    filled.complete(isFollowing() ? page : cursors.track(request, page, startNanos));
  }
}
