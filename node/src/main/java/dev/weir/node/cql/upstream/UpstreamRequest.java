package dev.weir.node.cql.upstream;

import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.RequestKind;
import java.util.function.Consumer;

/**
 * A request on its way to the database.
 *
 * @param callback gets exactly one answer
 * @param retry whether the request has already been lost with one connection
 */
record UpstreamRequest(Frame frame, RequestKind kind, Consumer<Frame> callback, boolean retry) {
  /** Answers a request whose own answer will never arrive. */
  void fail(String reason) {
    callback.accept(
        kind.isRepeatable()
            ? ErrorFrames.notRun(frame, reason)
            : ErrorFrames.outcomeUnknown(frame, reason + "; the request may have been applied"));
  }
}
