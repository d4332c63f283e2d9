package dev.weir.node.cql;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.ResultKind;
import com.datastax.oss.protocol.internal.request.Prepare;
import com.datastax.oss.protocol.internal.response.result.Prepared;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.protocol.StatementFrame;
import dev.weir.node.cql.statements.CqlHandler;
import dev.weir.node.cql.statements.CqlRequest;
import dev.weir.node.cql.statements.PreparedStatements;
import dev.weir.node.cql.statements.Statement;
import dev.weir.node.cql.upstream.Upstream;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/** Keeps one connection's driver and its database node agreed on their prepared statements. */
final class Preparation {
  private final PreparedStatements prepared;
  private final Upstream upstream;

  /**
   * The endpoint's own PREPAREs in flight, each completing with whether the statement is unchanged.
   */
  private final Map<ByteBuffer, CompletableFuture<Boolean>> repreparing = new HashMap<>();

  /** The changes of prepared statements that this connection's driver has been told about. */
  private final Set<PreparedStatements.Alteration> told =
      Collections.newSetFromMap(new WeakHashMap<>());

  Preparation(PreparedStatements prepared, Upstream upstream) {
    this.prepared = prepared;
    this.upstream = upstream;
  }

  /** Returns empty if the driver must prepare the statement again: once after each change. */
  Optional<PreparedStatements.Entry> find(ByteBuffer id) {
    return prepared.find(id).filter(entry -> !entry.alteration().map(told::add).orElse(false));
  }

  /** Runs a driver's PREPARE, and records the answer. */
  CompletableFuture<Frame> prepare(CqlRequest request) {
    return upstream
        .read(request.frame())
        .thenApply(answer -> {
          if (answer.resultKind() == ResultKind.PREPARED) {
            String text = request.frame().message().readLongString();
            prepared
                .add(
                    Statement.of(text, request.keyspace()),
                    request.keyspace(),
                    MessageCodec.decode(answer, Prepared.class))
                .alteration()
                .ifPresent(told::add);
          }
          return answer;
        });
  }

  /** Version 4 cannot tell a driver that its stored column definitions are outdated. */
  void askForAlterableColumns(CqlRequest request, CqlHandler next, Consumer<Frame> respond) {
    boolean alterable = request.prepared().filter(PreparedStatements.Entry::alterable).isPresent();
    next.handle(alterable ? request.withMetadata() : request, respond);
  }

  /**
   * If the database has forgotten a statement and its columns are unchanged, the driver does not
   * notice.
   */
  void prepareAgain(CqlRequest request, CqlHandler next, Consumer<Frame> respond) {
    next.handle(
        request,
        answer -> {
          if (answer.errorCode() != ErrorCode.UNPREPARED || request.prepared().isEmpty()) {
            respond.accept(answer);
            return;
          }
          var _ =
              reprepare(request, request.prepared().orElseThrow())
                  .thenAccept(unchanged -> {
                    if (unchanged) {
                      next.handle(request, respond);
                    } else {
                      respond.accept(answer);
                    }
                  });
        });
  }

  private CompletableFuture<Boolean> reprepare(CqlRequest execute, PreparedStatements.Entry entry) {
    String text = entry.statement().text();
    if (entry.alteration().isPresent()
        || text.isEmpty()
        || !entry.keyspace().equals(execute.keyspace())) {
      return CompletableFuture.completedFuture(false);
    }
    ByteBuffer id = StatementFrame.preparedId(execute.frame());
    CompletableFuture<Boolean> unchanged = repreparing.get(id);
    if (unchanged == null) {
      unchanged =
          upstream
              .read(MessageCodec.encode(execute.frame().version(), new Prepare(text)))
              .thenApply(answer ->
                  answer.resultKind() == ResultKind.PREPARED
                      && isUnchanged(id, entry, MessageCodec.decode(answer, Prepared.class)))
              .exceptionally(_ -> false);
      repreparing.put(id, unchanged);
      var _ = unchanged.thenRun(() -> repreparing.remove(id));
    }
    return unchanged;
  }

  private boolean isUnchanged(ByteBuffer id, PreparedStatements.Entry before, Prepared answer) {
    prepared.add(before.statement(), before.keyspace(), answer);
    return id.equals(ByteBuffer.wrap(answer.preparedQueryId)) && before.hasShapeOf(answer);
  }
}
