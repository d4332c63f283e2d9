package dev.weir.node.foundation.requests;

import dev.weir.messages.TraceContext;
import dev.weir.messages.WeirException;
import org.jspecify.annotations.Nullable;

/**
 * The tracing span of a sampled request, of its coalesced query (flight) or of its statement. It
 * keeps the pipeline and the store free of the tracing library. Thread-safe; no method blocks.
 */
public interface RequestSpan {

  /** The parent of the spans of the nodes that this span's work is sent to. */
  TraceContext context();

  /** Starts the span of a flight that this request leads. */
  RequestSpan startFlight();

  /**
   * Starts the span of a statement.
   *
   * @param cql the statement's text, without values
   */
  RequestSpan startStatement(String cql, String consistency);

  void endRequest(AnsweredRequest answered);

  void endFlight(RequestProgress flight, @Nullable WeirException failure);

  /** {@code coordinator} is the database node's address; empty if it is unknown. */
  void endStatement(String coordinator, @Nullable WeirException failure);

  /** The span on a node without tracing. It passes the sender's context on to the next node. */
  record Unrecorded(TraceContext context) implements RequestSpan {

    @Override
    public RequestSpan startFlight() {
      return this;
    }

    @Override
    public RequestSpan startStatement(String cql, String consistency) {
      return this;
    }

    @Override
    public void endRequest(AnsweredRequest answered) {}

    @Override
    public void endFlight(RequestProgress flight, @Nullable WeirException failure) {}

    @Override
    public void endStatement(String coordinator, @Nullable WeirException failure) {}
  }
}
