package dev.weir.node.cql.upstream;

import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.foundation.eventloops.EventLoops;
import io.netty.channel.EventLoop;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Hands one frame to a connection, and its outcome back to the sender's event loop. Either the
 * connection takes the frame or the sender withdraws it, so the sender knows whether it may have
 * run. Thread-safe.
 */
final class Exchange {

  private static final Logger log = LoggerFactory.getLogger(Exchange.class);

  /** How an exchange ends. */
  sealed interface Outcome {}

  /** The database has answered, or the endpoint in its place. */
  record Answered(Frame frame) implements Outcome {}

  /** The request was sent, and its answer will never arrive. */
  record Lost(String reason) implements Outcome {}

  /** The answer was skipped, because other arriving answers fill the buffer. */
  record NoRoom() implements Outcome {}

  /** The request has had no effect. */
  record Unsent(String reason) implements Outcome {}

  /** 0 until it is sent. Only the loop of its connection uses it. */
  int stream;

  private final AtomicReference<@Nullable UpstreamRequest> unsent;
  private final RequestKind kind;
  private final EventLoop loop;
  private volatile @Nullable Consumer<Outcome> callback;

  Exchange(UpstreamRequest request, EventLoop loop, Consumer<Outcome> callback) {
    this.unsent = new AtomicReference<>(request);
    this.kind = request.kind();
    this.loop = loop;
    this.callback = callback;
  }

  RequestKind kind() {
    return kind;
  }

  /** Returns null once the request is claimed. */
  @Nullable UpstreamRequest unsent() {
    return unsent.get();
  }

  /** Returns true for the first caller: the connection that sends, or the sender that withdraws. */
  boolean claim() {
    return unsent.getAndSet(null) != null;
  }

  /** Gives up the outcome, and frees the request's memory. Call this on the sender's loop. */
  void drop() {
    claim();
    callback = null;
  }

  boolean isDropped() {
    return callback == null;
  }

  void end(Outcome outcome) {
    EventLoops.runOn(loop, () -> deliver(outcome));
  }

  private void deliver(Outcome outcome) {
    Consumer<Outcome> waiting = callback;
    if (waiting == null) {
      return;
    }
    drop();
    try {
      waiting.accept(outcome);
    } catch (RuntimeException e) {
      // The connection serves other drivers too, and has to go on.
      log.error("cannot use an answer of the database", e);
    }
  }
}
