package dev.weir.client;

import dev.weir.client.ids.MessageNamer;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.transport.RequestDispatcher.Sender;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Provides message ids that sort after everything the client has read. The client generates them
 * while it leases a worker number, which keeps its ids unique, and otherwise requests them from a
 * node. Thread-safe.
 */
final class MessageIdSource {

  /**
   * The client requests its own lease after this many ids. A region has a few thousand leases and
   * each lasts minutes, so occasional writers must not use them up.
   */
  static final int IDS_BEFORE_LEASE = 8;

  private final MessageNamer generator;
  private final ObservedClock clock;
  private final Sender sender;
  private final Runnable lease;
  private final AtomicInteger idsFromNodes = new AtomicInteger();

  /**
   * Creates the source.
   *
   * @param lease starts acquiring a worker lease; called once
   */
  MessageIdSource(MessageNamer generator, ObservedClock clock, Sender sender, Runnable lease) {
    this.generator = generator;
    this.clock = clock;
    this.sender = sender;
    this.lease = lease;
  }

  /** Empty if the client holds no valid lease. */
  Optional<MessageId> generateLocally() {
    return generator.next();
  }

  /** Completes on {@code callbacks}. */
  CompletableFuture<MessageId> generateAtNode(Deadline deadline, Executor callbacks) {
    if (idsFromNodes.incrementAndGet() == IDS_BEFORE_LEASE) {
      lease.run();
    }
    CompletableFuture<MessageId> result = new CompletableFuture<>();
    long read = clock.readId();
    requestId(
        clock.seenMicros(),
        deadline,
        callbacks,
        result,
        id -> {
          if (id.value() > read) {
            result.complete(id);
          } else {
            // The last message read has the same millisecond and a higher worker number. An id of
            // the next millisecond sorts after it.
            long end = ObservedClock.endOfMilli(new MessageId(read).unixMicros());
            requestId(end, deadline, callbacks, result, result::complete);
          }
        });
    return result;
  }

  private void requestId(
      long seenMicros,
      Deadline deadline,
      Executor callbacks,
      CompletableFuture<MessageId> result,
      Consumer<MessageId> next) {
    CompletableFuture<Reply> unused =
        sender
            .submit(new Query.NameMessage(seenMicros), deadline, callbacks)
            .whenComplete((reply, failure) -> {
              if (failure != null) {
                result.completeExceptionally(failure);
                return;
              }
              MessageId id = ((Reply.Named) reply).id();
              if (clock.isFarAhead(id.unixMicros())) {
                result.completeExceptionally(
                    new WeirException(
                        ErrorCode.UNAVAILABLE,
                        "a node generated a message id for %s: its clock is ahead"
                            .formatted(id.time())));
              } else {
                next.accept(id);
              }
            });
  }
}
