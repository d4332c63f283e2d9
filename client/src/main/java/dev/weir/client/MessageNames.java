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
 * Names for new messages, which sort after all that the client has read: by the client itself while
 * it has the lease of a worker's number, else by a node. For any thread.
 */
final class MessageNames {

  /** Sends a query to any node. */
  @FunctionalInterface
  interface Asking {
    CompletableFuture<Reply> submit(Query query, Deadline deadline, Executor callbacks);
  }

  /**
   * After so many names of nodes a client asks for a number of its own. A region has {@value
   * MessageId#IMPORT_WORKER} numbers, and each lease lasts minutes: processes that only read, or
   * write a few messages, must not use them up.
   */
  static final int NAMES_BEFORE_LEASE = 8;

  private final MessageNamer namer;
  private final SeenClock seen;
  private final Asking asking;
  private final Runnable lease;
  private final AtomicInteger namedByNodes = new AtomicInteger();

  /**
   * No message is named yet.
   *
   * @param lease begins to ask for a worker's number; run once
   */
  MessageNames(MessageNamer namer, SeenClock seen, Asking asking, Runnable lease) {
    this.namer = namer;
    this.seen = seen;
    this.asking = asking;
    this.lease = lease;
  }

  /** A name by the client's own lease, if it has one. */
  Optional<MessageId> own() {
    return namer.next();
  }

  /** A name that a node gives. Completes on {@code callbacks}. */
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
            // The node's number is lower than that of the last message's writer, and the
            // millisecond is the same: a name of the next one sorts after it.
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
