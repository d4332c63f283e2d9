package dev.weir.client;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.MessageNamer;
import dev.weir.messages.WeirException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Provides message ids that sort after everything the client has read. The client generates them
 * while it holds a worker lease, and otherwise requests them from a node. Thread-safe.
 */
final class MessageNames {

  /** Sends a query to any node. */
  @FunctionalInterface
  interface Asking {
    CompletableFuture<Reply> submit(Query query, Deadline deadline, Executor callbacks);
  }

  /**
   * The client requests its own lease after this many ids. A region has {@value
   * MessageId#IMPORT_WORKER} worker numbers and a lease lasts minutes, so occasional writers must
   * not use them up.
   */
  static final int NAMES_BEFORE_LEASE = 8;

  private final MessageNamer namer;
  private final SeenClock seen;
  private final Asking asking;
  private final Runnable lease;
  private final AtomicInteger namedByNodes = new AtomicInteger();

  /**
   * Creates the source.
   *
   * @param lease starts acquiring a worker lease; called once
   */
  MessageNames(MessageNamer namer, SeenClock seen, Asking asking, Runnable lease) {
    this.namer = namer;
    this.seen = seen;
    this.asking = asking;
    this.lease = lease;
  }

  /** Empty if the client holds no valid lease. */
  Optional<MessageId> own() {
    return namer.next();
  }

  /** Completes on {@code callbacks}. */
  CompletableFuture<MessageId> ofNode(Deadline deadline, Executor callbacks) {
    if (namedByNodes.incrementAndGet() == NAMES_BEFORE_LEASE) {
      lease.run();
    }
    CompletableFuture<MessageId> name = new CompletableFuture<>();
    long read = seen.readId();
    ask(
        seen.seenMicros(),
        deadline,
        callbacks,
        name,
        id -> {
          if (id.value() > read) {
            name.complete(id);
          } else {
            // The last message read has the same millisecond and a higher worker number. An id of
            // the next millisecond sorts after it.
            long end = SeenClock.endOfMilli(new MessageId(read).unixMicros());
            ask(end, deadline, callbacks, name, name::complete);
          }
        });
    return name;
  }

  private void ask(
      long seenMicros,
      Deadline deadline,
      Executor callbacks,
      CompletableFuture<MessageId> name,
      Consumer<MessageId> next) {
    CompletableFuture<Reply> unused =
        asking
            .submit(new Query.NameMessage(seenMicros), deadline, callbacks)
            .whenComplete((reply, failure) -> {
              if (failure != null) {
                name.completeExceptionally(failure);
                return;
              }
              MessageId id = ((Reply.Named) reply).id();
              if (seen.isFarAhead(id.unixMicros())) {
                name.completeExceptionally(
                    new WeirException(
                        ErrorCode.UNAVAILABLE,
                        "a node dated the message %s: its clock is ahead".formatted(id.time())));
              } else {
                next.accept(id);
              }
            });
  }
}
