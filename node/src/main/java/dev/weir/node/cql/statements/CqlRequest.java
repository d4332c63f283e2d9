package dev.weir.node.cql.statements;

import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.protocol.StatementFrame;
import java.util.Optional;

/**
 * A driver's request, with what the endpoint knows about it.
 *
 * @param statement that of a QUERY or EXECUTE; for any other frame, only its kind is set
 * @param keyspace the connection's keyspace; may be empty
 * @param parameters present for a QUERY or EXECUTE
 * @param prepared present for an EXECUTE
 */
public record CqlRequest(
    Frame frame,
    Statement statement,
    String keyspace,
    Optional<StatementFrame> parameters,
    Optional<PreparedStatements.Entry> prepared) {

  /** Returns a request that is neither a QUERY nor an EXECUTE. */
  public static CqlRequest other(Frame frame, RequestKind kind, String keyspace) {
    var statement = new Statement("", kind, "", false, false);
    return new CqlRequest(frame, statement, keyspace, Optional.empty(), Optional.empty());
  }

  public RequestKind kind() {
    return statement.kind();
  }

  /** Whether it is a read whose answer depends only on its bytes, its scope and replicated data. */
  public boolean isShareable() {
    return statement.shareable() && parameters.orElseThrow().allowsSharing();
  }

  /** Returns the same request in a rewritten frame. */
  public CqlRequest withFrame(Frame rewritten) {
    return rewritten == frame
        ? this
        : new CqlRequest(
            rewritten,
            statement,
            keyspace,
            parameters.map(_ -> new StatementFrame(rewritten)),
            prepared);
  }

  /** Returns the same request, asking for the column definitions in the answer. */
  public CqlRequest withMetadata() {
    return withFrame(parameters.map(own -> own.withMetadata().frame()).orElse(frame));
  }
}
