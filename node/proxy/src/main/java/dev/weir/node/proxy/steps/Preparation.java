package dev.weir.node.proxy.steps;

import com.datastax.oss.protocol.internal.ProtocolConstants.ResultKind;
import com.datastax.oss.protocol.internal.response.result.Prepared;
import dev.weir.node.foundation.requests.Callback;
import dev.weir.node.proxy.protocol.ErrorFrames;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.protocol.MessageCodec;
import dev.weir.node.proxy.protocol.RequestStatements;
import dev.weir.node.proxy.request.CqlHandler;
import dev.weir.node.proxy.request.CqlRequest;
import dev.weir.node.proxy.statements.Fingerprint;
import dev.weir.node.proxy.statements.PreparedStatements;
import dev.weir.node.proxy.statements.RowAccess;
import dev.weir.node.proxy.statements.Statement;
import dev.weir.node.proxy.upstream.Upstream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;

/**
 * Runs one driver connection's PREPARE requests, and finds the statements of its prepared ids. The
 * driver must prepare a statement again if this node does not know it, or if it has changed.
 */
public final class Preparation {
  /** Another keyspace's PREPARE of the same text can make a second one ambiguous too. */
  private static final int MAX_PREPARES = 4;

  private final PreparedStatements prepared;
  private final Upstream upstream;

  /** The changes of prepared statements that this connection's driver has been told about. */
  private final Set<PreparedStatements.Alteration> told =
      Collections.newSetFromMap(new WeakHashMap<>());

  public Preparation(PreparedStatements prepared, Upstream upstream) {
    this.prepared = prepared;
    this.upstream = upstream;
  }

  /** Returns empty if the driver must prepare the statement again: once after each change. */
  public Optional<PreparedStatements.Entry> find(ByteBuffer id) {
    Optional<PreparedStatements.Entry> found = prepared.find(id);
    PreparedStatements.Alteration change =
        found.isEmpty() ? null : found.get().alteration().orElse(null);
    return change != null && told.add(change) ? Optional.empty() : found;
  }

  /** Returns the id of a batch's statement whose text this node has yet to learn. */
  public Optional<ByteBuffer> unknownIn(RequestStatements batch) {
    return batch.parts().stream()
        .flatMap(part -> part.id().stream())
        .filter(id -> prepared.find(id).isEmpty())
        .findFirst();
  }

  public Fingerprint fingerprintOf(RequestStatements batch, String keyspace) {
    return Fingerprint.ofBatch(
        batch.parts().stream()
            .map(part ->
                part.id()
                    .flatMap(prepared::find)
                    .map(PreparedStatements.Entry::statement)
                    .orElseGet(() -> Statement.of(part.text(), keyspace))
                    .fingerprint())
            .toList());
  }

  /** Runs a driver's PREPARE, and records the answer. */
  public CompletableFuture<Frame> prepare(CqlRequest request) {
    int bytes = request.frame().body().length;
    if (bytes > PreparedStatements.MAX_PREPARE_BYTES) {
      return CompletableFuture.completedFuture(
          ErrorFrames.invalid(
              request.frame(),
              "the statement to prepare has %d bytes, the limit is %d: bind its values"
                  .formatted(bytes, PreparedStatements.MAX_PREPARE_BYTES)));
    }
    String text = request.frame().message().readLongString();
    return prepareUnambiguously(request, text, MAX_PREPARES)
        .thenApply(answer -> {
          if (answer.resultKind() == ResultKind.PREPARED) {
            prepared
                .add(text, request.keyspace(), MessageCodec.decode(answer, Prepared.class))
                .alteration()
                .ifPresent(told::add);
          }
          return answer;
        });
  }

  private CompletableFuture<Frame> prepareUnambiguously(
      CqlRequest request, String text, int triesLeft) {
    return upstream
        .prepare(request)
        .thenCompose(answer -> {
          if (answer.resultKind() != ResultKind.PREPARED
              || !PreparedStatements.hasAmbiguousId(
                  text, request.keyspace(), MessageCodec.decode(answer, Prepared.class))) {
            return CompletableFuture.completedFuture(answer);
          }
          if (triesLeft > 1) {
            return prepareUnambiguously(request, text, triesLeft - 1);
          }
          // A text that the endpoint cannot parse may name its keyspace, and then always gets this
          // id.
          return CompletableFuture.completedFuture(
              RowAccess.of(text, request.keyspace()).isEmpty()
                  ? answer
                  : ErrorFrames.notRun(
                      request.frame(),
                      "the database gives this statement an id that ignores its keyspace: name the"
                          + " keyspace in the text"));
        });
  }

  /**
   * Asks for the column definitions in the answer, if ALTER can change them. Protocol version 4
   * cannot tell a driver that its stored definitions are outdated.
   */
  public void askForAlterableColumns(CqlRequest request, CqlHandler next, Callback<Frame> reply) {
    if (request.prepared().isPresent() && request.prepared().get().alterable()) {
      request.rewrite(request.parameters().orElseThrow().withMetadata().frame());
    }
    next.handle(request, reply);
  }
}
