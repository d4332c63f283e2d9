package dev.weir.node.admission;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Request;
import dev.weir.messages.Served;
import dev.weir.node.foundation.requests.QueuedCaller;
import java.util.concurrent.CompletableFuture;

/**
 * A request in admission control, and the future of its response.
 *
 * @param <A> the answer type
 */
final class QueuedRequest<A extends Answer> extends CompletableFuture<Served<A>> {

  final Request<A> request;
  final Call call;
  final Priority priority;
  final Object client;

  /** Estimated size. */
  final long bytes;

  /** Whether it was dequeued too late. Set once, before another thread sees it. */
  boolean late;

  /** Requests in flight when this one started, itself included. Set once, before it starts. */
  int inFlight;

  QueuedRequest(Request<A> request, Call call) {
    this.request = request;
    this.call = call;
    this.priority = Priority.of(request, call);
    this.client = QueuedCaller.clientOf(call.caller());
    this.bytes = SizeEstimate.of(request);
  }

  /** The time until the last caller stops waiting. */
  long leftNanos(long nowNanos) {
    return call.caller().isGone() ? 0 : QueuedCaller.expiresAtNanos(call) - nowNanos;
  }
}
