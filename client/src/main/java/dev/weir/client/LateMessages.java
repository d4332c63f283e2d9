package dev.weir.client;

import dev.weir.client.Progress.Found;
import dev.weir.client.Progress.Step;
import dev.weir.client.Sweep.Moment;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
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
import java.util.function.LongUnaryOperator;
import java.util.stream.Stream;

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
 * <p>Each returned cursor has a {@link Progress}. With the next page, the client rescans the recent
 * part of the channel and adds undelivered messages. A {@link Slice.After} that the application
 * built from an id yields only the messages above that id.
 *
 * <p>Thread-safe and non-blocking.
 */
final class LateMessages {

  /** How long a page waits for its rescans. A failed rescan is repeated later. */
  private static final Duration PATIENCE = Duration.ofSeconds(1);

  /** Sends a query to the best node. */
  @FunctionalInterface
  interface Asking {
    CompletableFuture<Reply> submit(Query query, Deadline deadline, Executor callbacks);
  }

  private final Asking pages;
  private final Asking sweeps;
  private final Ticker ticker;
  private final LongUnaryOperator nodeMillis;
  private final CursorMemory cursors = new CursorMemory();

  /**
   * Creates a reader.
   *
   * @param sweeps sends rescans, which are exempt from the application's in-flight limit
   * @param nodeMillis converts ticker time to node time
   */
  LateMessages(Asking pages, Asking sweeps, Ticker ticker, LongUnaryOperator nodeMillis) {
    this.pages = pages;
    this.sweeps = sweeps;
    this.ticker = ticker;
    this.nodeMillis = nodeMillis;
  }

  /**
   * Reads a page.
   *
   * @param callbacks completes the outcome
   * @param receipts receives the session tokens of rescans
   */
  CompletableFuture<Reply> ask(
      History asked, Call call, Executor callbacks, Consumer<Receipt> receipts) {
    long now = ticker.nanos();
    Optional<Progress> known = progress(asked);
    CompletableFuture<Reply> page =
        pages.submit(Query.Ask.of(asked, call), call.deadline(), callbacks);
    List<Sweep> due = known.map(progress -> progress.due(now)).orElse(List.of());
    CompletableFuture<Reply> outcome = new CompletableFuture<>();
    if (due.isEmpty()) {
      end(page.thenApply(reply -> followed(asked, reply, known, List.of(), now)), outcome);
      return outcome;
    }
    CompletableFuture<Reply> unused =
        page.whenComplete((reply, failure) -> {
          if (failure != null) {
            outcome.completeExceptionally(WeirException.of(failure));
          }
        });
    CompletableFuture<List<Found>> found = CompletableFuture.completedFuture(List.of());
    for (Sweep sweep : due) {
      found = found.thenCombine(read(sweep, asked.channel(), call, callbacks), LateMessages::and);
    }
    end(
        page.thenCombine(
            found,
            (reply, all) -> {
              all.forEach(one -> receipts.accept(tokenOf(one)));
              return followed(asked, reply, known, all, now);
            }),
        outcome);
    return outcome;
  }

  private static void end(CompletableFuture<Reply> stage, CompletableFuture<Reply> outcome) {
    CompletableFuture<Reply> unused =
        stage.whenComplete((reply, failure) -> {
          if (failure == null) {
            outcome.complete(reply);
          } else {
            outcome.completeExceptionally(WeirException.of(failure));
          }
        });
  }

  private Optional<Progress> progress(History asked) {
    return asked.slice() instanceof Slice.After cursor
        ? cursors.find(cursor).filter(progress -> progress.channel().equals(asked.channel()))
        : Optional.empty();
  }

  /** Completes with an empty result if the read fails. */
  private CompletableFuture<Optional<Found>> read(
      Sweep sweep, ChannelId channel, Call call, Executor callbacks) {
    Deadline patience = Deadline.in(PATIENCE, ticker);
    Deadline deadline =
        patience.atNanos() - call.deadline().atNanos() < 0 ? patience : call.deadline();
    History again =
        new History(channel, new Slice.After(new MessageId(sweep.from())), History.MAX_LIMIT);
    return sweeps
        .submit(Query.Ask.of(again, call.within(deadline)), deadline, callbacks)
        .handle((reply, failure) ->
            failure == null
                    && reply instanceof Reply.Answered answered
                    && answered.answer() instanceof Page page
                ? Optional.of(new Found(sweep, page, answered.receipt()))
                : Optional.empty());
  }

  private static List<Found> and(List<Found> some, Optional<Found> another) {
    return Stream.concat(some.stream(), another.stream()).toList();
  }

  /** Keeps only the session token. The page's own receipt reports degradation. */
  private static Receipt tokenOf(Found found) {
    return new Receipt(found.receipt().token(), Optional.empty(), Optional.empty());
  }

  private Reply followed(
      History asked, Reply reply, Optional<Progress> known, List<Found> found, long sentNanos) {
    if (!(reply instanceof Reply.Answered answered && answered.answer() instanceof Page page)) {
      return reply;
    }
    Moment sent = new Moment(nodeMillis.applyAsLong(sentNanos), sentNanos);
    Step step =
        known
            .map(progress -> progress.next(asked, page, found, sent))
            .orElseGet(() -> Progress.begin(asked, page, sent));
    if (step.progress().isPresent()) {
      cursors.put(step.page().newer().orElseThrow(), step.progress().get());
    }
    return new Reply.Answered(step.page(), answered.receipt());
  }
}
