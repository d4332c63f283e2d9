package dev.weir.node.copy.messages;

import static java.util.stream.Gatherers.mapConcurrent;

import dev.weir.messages.AppendAll;
import dev.weir.messages.AppendBatches;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Edit;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.node.copy.messages.Wanted.Present;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.Pacer;
import dev.weir.node.copy.rows.Pacer.Work;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.foundation.requests.RetryPolicy;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.ToLongFunction;

/**
 * Reads and writes Weir's messages as the target of a copy. Calls block, run at a local quorum, are
 * retried, and report their latency to the {@link Pacer}. A failed call throws a {@link
 * DatabaseFailure}.
 */
final class StoredMessages {

  /** The requests that one worker has in flight. */
  static final int CONCURRENCY = 8;

  /** The pauses add up to at least 1.5 s, which outlasts a burst that admission control sheds. */
  private static final RetryPolicy RETRIES =
      new RetryPolicy(5, Duration.ofMillis(200), Duration.ofSeconds(2));

  private static final Duration TIMEOUT = Duration.ofSeconds(10);

  /** A replaced cell has a timestamp a few microseconds after the message's id or edit time. */
  private static final Duration AFTER_REPLACEMENTS = Duration.ofMillis(1);

  private final MessageStore store;
  private final Pacer pacer;
  private final CopyClock clock;

  StoredMessages(MessageStore store, Pacer pacer, CopyClock clock) {
    this.store = store;
    this.pacer = pacer;
    this.clock = clock;
  }

  /**
   * Appends the messages at their ids' times, then edits the edited ones at their edit times. Any
   * repetition and order of these writes gives the same result.
   *
   * @param rows within the limits of one {@link AppendBatches}
   * @return the rows that were left out, because their messages were deleted in Weir
   */
  List<Present> append(List<Present> rows) {
    List<AppendAll> all = batches(rows);
    Map<ChannelId, Set<MessageId>> log =
        await(Work.TARGET_READ, call -> store.deleted(all, call), _ -> 0);
    List<Present> deleted = new ArrayList<>();
    List<Present> live = new ArrayList<>();
    for (Present row : rows) {
      boolean isDeleted =
          log.getOrDefault(row.key().channel(), Set.of()).contains(row.message().id());
      (isDeleted ? deleted : live).add(row);
    }
    if (!live.isEmpty()) {
      var request = new AppendBatches(deleted.isEmpty() ? all : batches(live));
      var _ =
          await(
              Work.TARGET_WRITE, call -> store.ask(request, call), _ -> bytes(request.messages()));
      var _ =
          live.stream()
              .flatMap(row -> edit(row).stream())
              .gather(mapConcurrent(CONCURRENCY, edit -> write(call -> store.ask(edit, call))))
              .toList();
    }
    return deleted;
  }

  private static List<AppendAll> batches(List<Present> rows) {
    Map<ChannelId, List<Message>> channels = new LinkedHashMap<>();
    for (Present row : rows) {
      Message message = row.message();
      channels
          .computeIfAbsent(row.key().channel(), _ -> new ArrayList<>())
          .add(Message.created(message.id(), message.author(), message.body()));
    }
    List<AppendAll> batches = new ArrayList<>();
    channels.forEach((channel, messages) -> {
      messages.sort(Comparator.comparing(Message::id));
      batches.add(new AppendAll(channel, messages));
    });
    return batches;
  }

  private static Optional<Edit> edit(Present row) {
    Message message = row.message();
    return message
        .editedAt()
        .map(at -> new Edit(row.key().channel(), message.id(), message.body(), micros(at)));
  }

  void replace(Present row) {
    var _ = write(call -> store.replace(row.key().channel(), row.message(), call));
  }

  /**
   * Deletes up to {@link DeleteBulk#MAX_IDS} messages for good, also those with a future timestamp.
   */
  void delete(ChannelId channel, List<Message> messages) {
    long atMicros = clock.micros();
    for (Message message : messages) {
      Instant written = message.editedAt().orElse(message.id().time());
      atMicros = Math.max(atMicros, micros(written.plus(AFTER_REPLACEMENTS)));
    }
    var ids = new DeleteBulk.Ids(messages.stream().map(Message::id).toList());
    var request = new DeleteBulk(channel, ids, atMicros);
    var _ = write(call -> store.ask(request, call));
  }

  Optional<Message> get(ChannelId channel, MessageId id) {
    return await(
            Work.TARGET_READ,
            call -> store.ask(new Get(channel, id), call),
            found -> bytes(found.message().stream().toList()))
        .message();
  }

  Page page(ChannelId channel, Slice slice, int limit) {
    return await(
        Work.TARGET_READ,
        call -> store.ask(new History(channel, slice, limit), call),
        page -> bytes(page.messages()));
  }

  List<ChannelId> channels(TokenRange range, Optional<ChannelId> last, int limit) {
    return await(Work.TARGET_READ, call -> store.channels(range, last, limit, call), _ -> 0);
  }

  private boolean write(Function<Call, CompletionStage<?>> request) {
    return await(Work.TARGET_WRITE, call -> request.apply(call).thenApply(_ -> true), _ -> 0);
  }

  private <A> A await(
      Work work, Function<Call, CompletionStage<A>> request, ToLongFunction<A> bytes) {
    return clock.retry(RETRIES, RetryPolicy::isTransient, _ -> awaitOnce(work, request, bytes));
  }

  private <A> A awaitOnce(
      Work work, Function<Call, CompletionStage<A>> request, ToLongFunction<A> bytes) {
    long start = clock.nanoTime().getAsLong();
    try {
      Call call = Call.by(Deadline.after(TIMEOUT, start));
      A answer =
          DatabaseFailure.await(
              Side.TARGET, CompletableFuture.completedStage(call).thenCompose(request));
      pacer.onAnswer(work, clock.nanoTime().getAsLong() - start, bytes.applyAsLong(answer));
      return answer;
    } catch (DatabaseFailure failure) {
      pacer.onFailure(work);
      throw failure;
    }
  }

  private static long bytes(List<Message> messages) {
    return messages.stream().mapToLong(message -> message.body().bytes()).sum();
  }

  private static long micros(Instant time) {
    return ChronoUnit.MICROS.between(Instant.EPOCH, time);
  }
}
