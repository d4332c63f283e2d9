package dev.weir.client;

import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Body;
import dev.weir.messages.BulkProgress;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.Delete;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Durability;
import dev.weir.messages.Edit;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;

/**
 * Reads and writes one channel in a {@link Session}, with the client's default timeout unless
 * {@link #withTimeout} sets another.
 *
 * <p>Reads see what the session has written or read; {@link Session} describes the guarantees
 * across regions. {@link #at} changes the read level, {@link #withDurability} the durability of
 * writes.
 *
 * <p>Each operation has two forms. The plain one blocks and throws {@link WeirException}. If its
 * thread is interrupted, it throws and leaves the interrupt flag set. The {@code Async} one never
 * blocks or throws. Its stage fails with a {@link WeirException}, which dependent stages see inside
 * a {@link java.util.concurrent.CompletionException}.
 *
 * <p>Immutable and thread-safe.
 */
public final class Channel {

  /** How far a deletion bound may be ahead of this client's clock. */
  private static final long NEAR_MICROS = TimeUnit.SECONDS.toMicros(1);

  /** Few enough that many callers of {@link #getAll} stay within the client's limit. */
  private static final int CONCURRENT_GETS = 50;

  private final WeirClient client;
  private final Session session;
  private final ChannelId id;
  private final ReadLevel level;
  private final Optional<Durability> durability;
  private final Duration timeout;

  /** Uses the default read level and the deployment's durability. */
  Channel(WeirClient client, Session session, ChannelId id) {
    this(client, session, id, ReadLevel.SESSION, Optional.empty(), client.timeout());
  }

  private Channel(
      WeirClient client,
      Session session,
      ChannelId id,
      ReadLevel level,
      Optional<Durability> durability,
      Duration timeout) {
    this.client = client;
    this.session = session;
    this.id = id;
    this.level = level;
    this.durability = durability;
    this.timeout = timeout;
  }

  public ChannelId id() {
    return id;
  }

  /**
   * Returns this channel with another read level. EVENTUAL reads are cheapest, and may miss what
   * the session wrote or read. STRONG reads see every acknowledged write, or fail. The level does
   * not affect writes.
   */
  public Channel at(ReadLevel other) {
    return new Channel(client, session, id, other, durability, timeout);
  }

  /**
   * Returns this channel with a write durability that overrides the deployment's default. The
   * durability does not affect reads.
   */
  public Channel withDurability(Durability other) {
    return new Channel(client, session, id, level, Optional.of(other), timeout);
  }

  /**
   * Returns this channel with another timeout for each of its calls.
   *
   * @param other 1 ms to 60 s
   */
  public Channel withTimeout(Duration other) {
    if (other.compareTo(Duration.ofMillis(1)) < 0 || other.compareTo(Deadline.MAX) > 0) {
      throw WeirException.invalid("timeout %s: choose 1 ms to 60 s".formatted(other));
    }
    return new Channel(client, session, id, level, durability, other);
  }

  /** Stores a text message and returns its generated id. */
  public MessageId append(long author, String text) {
    return append(author, Body.of(text));
  }

  /** Stores a message and returns its generated id. */
  public MessageId append(long author, Body body) {
    Call call = writeCall();
    MessageId messageId = client.generateId(call);
    try {
      session.execute(new Append(id, messageId, author, body), call);
    } catch (WeirException e) {
      throw UnconfirmedAppend.of(e, messageId);
    }
    return messageId;
  }

  /** As {@link #append(MessageId, long, Body)}, for a text message. */
  public void append(MessageId message, long author, String text) {
    append(message, author, Body.of(text));
  }

  /**
   * Stores a message under an id from {@link WeirClient#newMessageId()}. The call is idempotent, so
   * it can be retried after any failure. Do not reuse an id: the fields of different messages would
   * mix.
   */
  public void append(MessageId message, long author, Body body) {
    session.execute(new Append(id, message, author, body), writeCall());
  }

  /** As {@link #append(long, String)}, without blocking. */
  public CompletionStage<MessageId> appendAsync(long author, String text) {
    return appendAsync(author, Body.of(text));
  }

  /** As {@link #append(long, Body)}, without blocking. */
  public CompletionStage<MessageId> appendAsync(long author, Body body) {
    Call call = writeCall();
    return client
        .generateIdAsync(call)
        .thenCompose(messageId ->
            session
                .append(new Append(id, messageId, author, body), call)
                .handle((acknowledged, failure) -> {
                  if (failure != null) {
                    throw UnconfirmedAppend.of(WeirException.of(failure), messageId);
                  }
                  return messageId;
                }));
  }

  /** As {@link #append(MessageId, long, String)}, without blocking. */
  public CompletionStage<Void> appendAsync(MessageId message, long author, String text) {
    return appendAsync(message, author, Body.of(text));
  }

  /** As {@link #append(MessageId, long, Body)}, without blocking. */
  public CompletionStage<Void> appendAsync(MessageId message, long author, Body body) {
    return failInStage(() -> session.append(new Append(id, message, author, body), writeCall()))
        .thenAccept(acknowledged -> {});
  }

  /**
   * Stores messages that already have ids.
   *
   * @param messages 1 to {@value AppendAll#MAX_MESSAGES}, at most {@link AppendAll#MAX_BYTES} in
   *     total
   */
  public void appendAll(List<Message> messages) {
    session.execute(new AppendAll(id, messages), writeCall());
  }

  /** As {@link #appendAll}, without blocking. */
  public CompletionStage<Void> appendAllAsync(List<Message> messages) {
    return failInStage(() -> session.appendAll(new AppendAll(id, messages), writeCall()))
        .thenAccept(acknowledged -> {});
  }

  /**
   * Reads the latest messages, newest first.
   *
   * @param limit 1 to {@value History#MAX_LIMIT}
   */
  public Page latest(int limit) {
    return page(Slice.newest(), limit);
  }

  /** As {@link #latest}, without blocking. */
  public CompletionStage<Page> latestAsync(int limit) {
    return pageAsync(Slice.newest(), limit);
  }

  /**
   * Reads a page of the channel's history. The read goes on until the page is full or the channel
   * ends. The page is {@linkplain Page#partial partial} only if the timeout nears first, if a
   * further request fails, or if a read towards the present meets very many recent deletions.
   *
   * @param limit 1 to {@value History#MAX_LIMIT}
   */
  public Page page(Slice slice, int limit) {
    var request = new History(id, slice, limit);
    Call call = call();
    Page first = session.execute(request, call);
    return first.partial()
        ? session.await(requests -> client.filler(requests, request, call, timeout).fill(first))
        : first;
  }

  /** As {@link #page}, without blocking. */
  public CompletionStage<Page> pageAsync(Slice slice, int limit) {
    return failInStage(() -> {
      var request = new History(id, slice, limit);
      Call call = call();
      return client.filler(session, request, call, timeout).read();
    });
  }

  /**
   * Streams the history across pages: from {@link Slice#after} towards the present, and from other
   * slices towards the past. The stream blocks to read each page, with the timeout for each, and
   * throws a {@link WeirException} if one fails. It does not wait for new messages.
   *
   * @param slice any but {@link Slice#around}
   */
  public Stream<Message> stream(Slice slice) {
    return StreamSupport.stream(
        Spliterators.spliteratorUnknownSize(
            new HistoryIterator(this, slice), Spliterator.ORDERED | Spliterator.NONNULL),
        /* parallel= */ false);
  }

  /** Reads one message; empty if it does not exist or is deleted. */
  public Optional<Message> get(MessageId message) {
    return session.execute(new Get(id, message), call()).message();
  }

  /** As {@link #get}, without blocking. */
  public CompletionStage<Optional<Message>> getAsync(MessageId message) {
    return session.get(new Get(id, message), call()).thenApply(Found::message);
  }

  /**
   * Reads several messages, {@value #CONCURRENT_GETS} at a time, with the timeout for each such
   * step. Returns those that exist, in the order of {@code messages}.
   */
  public Map<MessageId, Message> getAll(Collection<MessageId> messages) {
    return session.await(requests -> getAll(requests, messages));
  }

  /** As {@link #getAll}, without blocking. */
  public CompletionStage<Map<MessageId, Message>> getAllAsync(Collection<MessageId> messages) {
    return failInStage(() -> getAll(session, messages));
  }

  /**
   * Replaces a message's text and keeps its payload, which is read first. A newer payload that this
   * read misses is overwritten. If the read fails, the edit fails with its error and writes
   * nothing.
   *
   * @throws WeirException INVALID_ARGUMENT if the message is deleted or not yet stored
   */
  public void edit(MessageId message, String text) {
    session.await(requests -> editText(requests, message, text));
  }

  /** Replaces a message's text and payload, in one write and without a read. */
  public void edit(MessageId message, Body body) {
    session.execute(new Edit(id, message, body, timeAfter(message)), writeCall());
  }

  /** As {@link #edit(MessageId, String)}, without blocking. */
  public CompletionStage<Void> editAsync(MessageId message, String text) {
    return failInStage(() -> editText(session, message, text));
  }

  /** As {@link #edit(MessageId, Body)}, without blocking. */
  public CompletionStage<Void> editAsync(MessageId message, Body body) {
    return failInStage(
            () -> session.edit(new Edit(id, message, body, timeAfter(message)), writeCall()))
        .thenAccept(acknowledged -> {});
  }

  /** Deletes a message permanently. */
  public void delete(MessageId message) {
    session.execute(new Delete(id, message, timeAfter(message)), writeCall());
  }

  /** As {@link #delete}, without blocking. */
  public CompletionStage<Void> deleteAsync(MessageId message) {
    return failInStage(
            () -> session.delete(new Delete(id, message, timeAfter(message)), writeCall()))
        .thenAccept(acknowledged -> {});
  }

  /**
   * Deletes any number of messages permanently. This may take several requests, with the timeout
   * for each. After a failure, some messages may be deleted.
   */
  public void deleteAll(List<MessageId> messages) {
    session.await(requests -> deleteAll(requests, messages));
  }

  /** As {@link #deleteAll}, without blocking. */
  public CompletionStage<Void> deleteAllAsync(List<MessageId> messages) {
    return failInStage(() -> deleteAll(session, messages));
  }

  /**
   * Permanently deletes every message with an id below {@code message}. This may take several
   * requests, with the timeout for each. After a failure, some messages may be deleted. Fails with
   * UNAVAILABLE while a region of the database is unreachable, because that region may hold more
   * messages.
   *
   * @param message the exclusive bound; need not exist
   */
  public void deleteBefore(MessageId message) {
    session.await(requests -> deleteBulk(requests, deletionBefore(message)));
  }

  /**
   * Permanently deletes every message older than {@code time}; see {@link
   * #deleteBefore(MessageId)}.
   *
   * @param time with millisecond precision; a future time counts as the present, so future messages
   *     are safe
   */
  public void deleteBefore(Instant time) {
    deleteBefore(clampToNow(floor(time)));
  }

  /** As {@link #deleteBefore(MessageId)}, without blocking. */
  public CompletionStage<Void> deleteBeforeAsync(MessageId message) {
    return failInStage(() -> deleteBulk(session, deletionBefore(message)));
  }

  /** As {@link #deleteBefore(Instant)}, without blocking. */
  public CompletionStage<Void> deleteBeforeAsync(Instant time) {
    return failInStage(() -> deleteBulk(session, deletionBefore(clampToNow(floor(time)))));
  }

  @Override
  public String toString() {
    return "Channel[%s, %s%s]"
        .formatted(id, level, durability.map(kept -> ", kept by " + kept).orElse(""));
  }

  private Call call() {
    return client.call(timeout).at(level);
  }

  private Call writeCall() {
    Call call = call();
    return durability.map(call::withDurability).orElse(call);
  }

  private CompletionStage<Void> editText(RequestHandler requests, MessageId message, String text) {
    var edit = new Edit(id, message, Body.of(text), timeAfter(message));
    return new TextEdit(requests, edit, writeCall()).start();
  }

  private CompletionStage<Map<MessageId, Message>> getAll(
      RequestHandler requests, Collection<MessageId> messages) {
    Map<MessageId, Message> found = new LinkedHashMap<>();
    return inSteps(
            messages,
            CONCURRENT_GETS,
            step -> {
              Call call = call();
              List<CompletableFuture<Found>> gets =
                  step.stream()
                      .map(each -> requests.get(new Get(id, each), call).toCompletableFuture())
                      .toList();
              return CompletableFuture.allOf(gets.toArray(CompletableFuture<?>[]::new))
                  .thenRun(() ->
                      gets.stream()
                          .flatMap(get -> get.join().message().stream())
                          .forEach(message -> found.put(message.id(), message)));
            })
        .thenApply(done -> Collections.unmodifiableMap(found));
  }

  private CompletionStage<Void> deleteAll(RequestHandler requests, List<MessageId> messages) {
    return inSteps(messages, DeleteBulk.MAX_IDS, step -> deleteBulk(requests, deletionOf(step)));
  }

  /** Runs one step after the other, each with up to {@code size} distinct ids. */
  private static CompletionStage<Void> inSteps(
      Collection<MessageId> messages,
      int size,
      Function<List<MessageId>, CompletionStage<Void>> step) {
    List<MessageId> all = messages.stream().distinct().toList();
    CompletionStage<Void> done = CompletableFuture.completedFuture(null);
    for (int from = 0; from < all.size(); from += size) {
      List<MessageId> some = all.subList(from, Math.min(from + size, all.size()));
      done = done.thenCompose(previous -> step.apply(some));
    }
    return done;
  }

  private CompletionStage<Void> deleteBulk(RequestHandler requests, DeleteBulk step) {
    return requests
        .deleteBulk(step, writeCall())
        .thenCompose(progress ->
            restOf(step, progress)
                .map(rest -> deleteBulk(requests, rest))
                .orElseGet(() -> CompletableFuture.completedStage(null)));
  }

  private static Optional<DeleteBulk> restOf(DeleteBulk step, BulkProgress progress) {
    if (progress.rest().filter(step::equals).isPresent()) {
      throw new WeirException(
          ErrorCode.INTERNAL, "the bulk deletion made no progress: %s".formatted(step));
    }
    return progress.rest();
  }

  private DeleteBulk deletionOf(List<MessageId> messages) {
    DeleteBulk.Ids ids = new DeleteBulk.Ids(messages);
    return new DeleteBulk(id, ids, timeAfter(Collections.max(ids.ids())));
  }

  private DeleteBulk deletionBefore(MessageId message) {
    return new DeleteBulk(id, new DeleteBulk.Before(message), deletionTime(message));
  }

  private static MessageId floor(Instant time) {
    try {
      return MessageId.floor(time.toEpochMilli());
    } catch (IllegalArgumentException | ArithmeticException e) {
      throw new WeirException(
          ErrorCode.INVALID_ARGUMENT,
          "time %s is outside the range of message ids, 1970 to 2084".formatted(time),
          e);
    }
  }

  /** Limits a bound to the corrected time, because this machine's clock may be ahead. */
  private MessageId clampToNow(MessageId bound) {
    return Collections.min(List.of(bound, MessageId.floor(client.clock().wallMicros() / 1_000)));
  }

  /**
   * Returns the current time, or the time just after a bound that is slightly ahead. Nodes reject a
   * bound further ahead, because it would delete future messages.
   */
  private long deletionTime(MessageId bound) {
    long now = client.nextMicros();
    return bound.unixMicros() - now < NEAR_MICROS ? Math.max(now, bound.unixMicros() + 1) : now;
  }

  /** Returns the current time, or the time just after the message if that is later. */
  private long timeAfter(MessageId message) {
    return Math.max(client.nextMicros(), message.unixMicros() + 1);
  }

  /** Turns a validation error into a failed stage. */
  private static <T> CompletionStage<T> failInStage(Supplier<CompletionStage<T>> operation) {
    try {
      return operation.get();
    } catch (WeirException e) {
      return CompletableFuture.failedStage(e);
    }
  }
}
