package dev.weir.node.cql.upstream;

import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.RequestKind;
import java.util.function.Consumer;

/**
 * A request on its way to the database.
 *
 * @param callback gets exactly one answer
 * @param deadlineNanos includes the wait for a connection
 * @param retry whether the request has already been lost with one connection
 */
record UpstreamRequest(
    Frame frame, RequestKind kind, Consumer<Frame> callback, long deadlineNanos, boolean retry) {

  boolean isOverdue(long nowNanos) {
    return nowNanos - deadlineNanos > 0;
  }

  UpstreamRequest withDeadline(long nanos) {
    return new UpstreamRequest(frame, kind, callback, nanos, retry);
  }

  UpstreamRequest asRetry() {
    return new UpstreamRequest(frame, kind, callback, deadlineNanos, true);
  }

  /** Answers a request that has had no effect. */
  void refuse(String reason) {
    callback.accept(ErrorFrames.notRun(frame, reason));
  }

  /** Answers a request that was sent, and whose own answer will never arrive. */
  void fail(String reason) {
    if (kind.isRepeatable()) {
      refuse(reason);
    } else {
      callback.accept(ErrorFrames.outcomeUnknown(frame, reason));
    }
  }
}
