package dev.weir.node.server;

import static java.util.Objects.requireNonNull;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.messages.Call;
import dev.weir.messages.Caller;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.Request;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import io.netty.channel.Channel;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Submits one connection's requests to the pipeline and tracks them until they are answered. It is
 * their {@link Caller}: gone when the connection closes, and completed on its event loop. Event
 * loop only.
 */
final class ConnectionRequests implements Caller {

  private static final Logger log = LoggerFactory.getLogger(ConnectionRequests.class);

  private static final CompletionStage<Served<?>> LATE =
      CompletableFuture.failedStage(
          new WeirException(
              ErrorCode.DEADLINE_EXCEEDED, "the deadline had passed before the request was read"));

  private final ServerContext serverContext;
  private final Channel channel;
  private final ResponseWriter writer;
  private final Runnable changed;
  private int count;

  /** True during {@link #submit}, so that synchronous responses are deferred. */
  private boolean submitting;

  /** {@code changed} runs whenever the in-flight count changes. */
  ConnectionRequests(
      ServerContext serverContext, Channel channel, ResponseWriter writer, Runnable changed) {
    this.serverContext = serverContext;
    this.channel = channel;
    this.writer = writer;
    this.changed = changed;
  }

  int count() {
    return count;
  }

  @Override
  public boolean isGone() {
    return !channel.isActive();
  }

  @Override
  public Executor thread() {
    return channel.eventLoop();
  }

  /**
   * Submits a request. No response is written before this returns, because that would resume
   * reading and recurse without bound.
   */
  void submit(RequestFrame frame) {
    count++;
    changed.run();
    submitting = true;
    try {
      if (frame.query() instanceof Query.Ask ask) {
        submit(frame, ask);
      } else if (frame.query() instanceof Query.AboutWorker query) {
        submitLeaseQuery(frame, query);
      }
    } finally {
      submitting = false;
    }
  }

  private void submitLeaseQuery(RequestFrame frame, Query.AboutWorker query) {
    long id = frame.id();
    Deadline deadline = Deadline.in(frame.left(), serverContext.ticker());
    serverContext
        .services()
        .leaseHandler()
        .answer(query, deadline)
        .whenComplete((reply, failure) ->
            finish(() ->
                finished(
                    id,
                    Optional.empty(),
                    () -> writer.respond(id, Optional.empty(), reply),
                    failure)));
  }

  private void submit(RequestFrame frame, Query.Ask ask) {
    long nowNanos = serverContext.ticker().nanos();
    Call call =
        new Call(
            Deadline.after(frame.left(), nowNanos),
            ask.level(),
            ask.forwarded(),
            ask.regional(),
            ask.durability(),
            ask.tokens(),
            ask.explained(),
            this);
    Request<?> request = ask.request();
    (frame.left().isZero() ? LATE : serverContext.services().messages().handle(request, call))
        .whenComplete(new PendingResponse(frame.id(), request, nowNanos));
  }

  /**
   * The callback of a submitted request. Many may wait, so it retains neither frame nor request.
   */
  private final class PendingResponse implements BiConsumer<Served<?>, Throwable> {

    private final long id;
    private final Class<?> kind;
    private final long begunNanos;
    private final long channel;

    PendingResponse(long id, Request<?> request, long begunNanos) {
      this.id = id;
      this.kind = request.getClass();
      this.begunNanos = begunNanos;
      this.channel = request.routingKey().map(ChannelId::value).orElse(0L);
    }

    @Override
    public void accept(@Nullable Served<?> served, @Nullable Throwable failure) {
      finish(() -> {
        serverContext
            .services()
            .timer()
            .took(kind, serverContext.ticker().nanos() - begunNanos, failure);
        finished(id, read(), () -> writer.respond(id, read(), requireNonNull(served)), failure);
      });
    }

    /** The channel, if it was a read. */
    private Optional<ChannelId> read() {
      return kind == History.class || kind == Get.class
          ? Optional.of(new ChannelId(channel))
          : Optional.empty();
    }
  }

  /** Runs {@code end} on the event loop. Called on any thread. */
  private void finish(Runnable end) {
    if (channel.eventLoop().inEventLoop() && !submitting) {
      end.run();
      return;
    }
    try {
      channel.eventLoop().execute(end);
    } catch (RejectedExecutionException e) {
      log.debug("an answer came after the server was closed", e);
    }
  }

  private void finished(
      long id, Optional<ChannelId> read, Runnable success, @Nullable Throwable failure) {
    count--;
    try {
      if (failure == null) {
        respondOrRefuse(id, read, success);
      } else {
        writer.refuse(id, read, failure);
      }
    } catch (RuntimeException | OutOfMemoryError e) {
      // Closing tells the client that no response will come, so it retries.
      log.error("cannot write the error response to request {}", id, e);
      var _ = channel.close();
    }
    changed.run();
  }

  /** Every request gets a response, even if writing its answer fails. */
  private void respondOrRefuse(long id, Optional<ChannelId> read, Runnable success) {
    try {
      success.run();
    } catch (RuntimeException | OutOfMemoryError e) {
      writer.refuse(id, read, e);
    }
  }
}
