package dev.weir.node.cql;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.ProtocolConstants.ResultKind;
import com.datastax.oss.protocol.internal.request.Prepare;
import com.datastax.oss.protocol.internal.response.result.ColumnSpec;
import com.datastax.oss.protocol.internal.response.result.Prepared;
import dev.weir.node.cql.discovery.SystemTables;
import dev.weir.node.cql.mirror.MirroredWrites;
import dev.weir.node.cql.mirror.TurnedReads;
import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.MalformedFrameException;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.protocol.StatementFrame;
import dev.weir.node.cql.statements.PreparedStatements;
import dev.weir.node.cql.statements.Statement;
import dev.weir.node.cql.upstream.Upstream;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Decides how each request of one connection is served: passed through, shared, or rewritten. */
final class StatementRouter {
  /** A longer read is not shared, because its key would hold a second copy of it. */
  private static final int MAX_SHARED_BYTES = 64 * 1024;

  private final EndpointContext context;
  private final DriverSession session;
  private final Upstream upstream;
  private final EventLoop loop;
  private final SystemTables systemTables;
  private final MirroredWrites mirror;
  private final TurnedReads turnedReads;

  /**
   * The endpoint's own PREPAREs in flight, each completing with whether the statement is unchanged.
   */
  private final Map<ByteBuffer, CompletableFuture<Boolean>> repreparing = new HashMap<>();

  /** The changes of prepared statements that this connection's driver has been told about. */
  private final Set<PreparedStatements.Alteration> told =
      Collections.newSetFromMap(new WeakHashMap<>());

  private boolean servesApplication;

  /**
   * How to serve a request.
   *
   * @param action passes exactly one answer to its argument
   */
  record Route(RequestKind kind, Consumer<Consumer<Frame>> action) {
    static Route answering(Frame answer) {
      return new Route(RequestKind.READ, respond -> respond.accept(answer));
    }
  }

  StatementRouter(
      EndpointContext context, DriverSession session, Upstream upstream, EventLoop loop) {
    this.context = context;
    this.session = session;
    this.upstream = upstream;
    this.loop = loop;
    this.systemTables = new SystemTables(context.topology(), context.database(), upstream, loop);
    this.mirror = new MirroredWrites(context.mirror(), loop);
    this.turnedReads = new TurnedReads(context.mirror(), loop, session::hasLogin);
  }

  /** Inspects a request. Nothing is sent until the route's action runs. */
  Route route(Frame request) {
    try {
      Frame frame = session.admit(request);
      return switch (frame.opcode()) {
        case Opcode.EXECUTE ->
            context
                .prepared()
                .find(StatementFrame.preparedId(frame))
                .filter(entry -> !entry.alteration().map(told::add).orElse(false))
                .map(entry -> statement(entry.statement(), Optional.of(entry), frame))
                .orElseGet(() -> unprepared(frame, StatementFrame.preparedId(frame)));
        case Opcode.QUERY -> statement(classify(frame), Optional.empty(), frame);
        case Opcode.PREPARE -> prepare(classify(frame), frame);
        case Opcode.BATCH -> batch(frame);
        case Opcode.OPTIONS ->
            inspecting(
                frame,
                () ->
                    upstream
                        .heartbeat()
                        .map(CompletableFuture::completedFuture)
                        .orElseGet(() -> upstream.read(frame))
                        .thenApply(DriverSession::supported));
        default -> passThrough(frame, RequestKind.SESSION);
      };
    } catch (MalformedFrameException | IllegalArgumentException e) {
      context.metrics().refused(CqlMetrics.Refusal.MALFORMED);
      return Route.answering(ErrorFrames.malformed(request, String.valueOf(e.getMessage())));
    }
  }

  /** False for a driver's control connection, which reads only system tables. */
  boolean servesApplication() {
    return servesApplication;
  }

  private Statement classify(Frame frame) {
    return Statement.of(frame.message().readLongString(), session.scope().keyspace());
  }

  private static Route unprepared(Frame frame, ByteBuffer id) {
    return Route.answering(ErrorFrames.unprepared(frame, id));
  }

  private Route batch(Frame frame) {
    return mirror
        .unknownStatement(frame)
        .map(id -> unprepared(frame, id))
        .orElseGet(() ->
            write(frame, (sent, callback) -> upstream.send(sent, RequestKind.WRITE, callback)));
  }

  private Route write(Frame frame, BiConsumer<Frame, Consumer<Frame>> send) {
    return new Route(RequestKind.WRITE, mirror.write(frame, session.scope().keyspace(), send));
  }

  private Route passThrough(Frame frame, RequestKind kind) {
    return new Route(
        kind,
        respond ->
            upstream.send(
                frame,
                kind,
                answer -> {
                  if (kind.isExclusive()) {
                    session.update(frame, answer);
                  }
                  respond.accept(answer);
                }));
  }

  /** A read whose answer the endpoint decodes. The driver gets an error if that fails. */
  private static Route inspecting(Frame frame, Supplier<CompletableFuture<Frame>> read) {
    return new Route(
        RequestKind.READ,
        respond -> {
          var _ =
              read.get()
                  .exceptionally(failure ->
                      ErrorFrames.notRun(
                          frame, "cannot use the database's answer: " + failure.getMessage()))
                  .thenAccept(respond);
        });
  }

  private Route prepare(Statement statement, Frame frame) {
    return inspecting(
        frame,
        () ->
            upstream
                .read(frame)
                .thenApply(answer -> {
                  if (answer.resultKind() == ResultKind.PREPARED) {
                    context
                        .prepared()
                        .add(
                            statement,
                            session.scope().keyspace(),
                            MessageCodec.decode(answer, Prepared.class))
                        .alteration()
                        .ifPresent(told::add);
                  }
                  return answer;
                }));
  }

  private Route statement(
      Statement statement, Optional<PreparedStatements.Entry> prepared, Frame frame) {
    StatementFrame parsed = new StatementFrame(frame);
    servesApplication |= !Statement.isSystemTable(statement.table());
    if (statement.kind().isExclusive()) {
      return passThrough(frame, statement.kind());
    }
    if (SystemTables.isReadBy(statement)) {
      return inspecting(
          frame,
          () ->
              upstream
                  .read(parsed.withMetadata().frame())
                  .thenCompose(answer ->
                      answer.resultKind() == ResultKind.ROWS
                          ? systemTables
                              .rewrite(statement, parsed, answer, session.driver())
                              .thenApply(answer::withMessageOf)
                          : CompletableFuture.completedFuture(answer)));
    }
    // Version 4 cannot tell a driver that its stored column definitions are outdated.
    StatementFrame request =
        prepared.isPresent() && prepared.get().alterable() ? parsed.withMetadata() : parsed;
    BiConsumer<Frame, Consumer<Frame>> send =
        prepared.isPresent()
            ? (sent, callback) -> execute(sent, prepared.get(), callback)
            : (sent, callback) -> upstream.send(sent, statement.kind(), callback);
    if (statement.kind() == RequestKind.WRITE) {
      return write(request.frame(), send);
    }
    Consumer<Consumer<Frame>> query = callback -> send.accept(request.frame(), callback);
    String keyspace = session.scope().keyspace();
    if (statement.kind() == RequestKind.ADMIN) {
      return new Route(RequestKind.ADMIN, mirror.administer(statement, query));
    }
    return Statement.isSystemTable(statement.table())
        ? new Route(RequestKind.READ, query)
        : read(statement, prepared, request, turnedReads.read(statement, request, keyspace, query));
  }

  private Route read(
      Statement statement,
      Optional<PreparedStatements.Entry> prepared,
      StatementFrame request,
      Consumer<Consumer<Frame>> query) {
    return new Route(
        RequestKind.READ,
        respond -> {
          context.metrics().reads.increment();
          if (mayShare(statement, request)) {
            List<ColumnSpec> variables =
                prepared.map(PreparedStatements.Entry::partitionKey).orElse(List.of());
            HotPartitions.Counts counts =
                context
                    .hotPartitions()
                    .countRead(
                        PartitionKey.of(statement, variables, request.values()), session.caller());
            context
                .sharedReads()
                .share(
                    new SharedReads.Request(
                        new ReadKey(session.scope(), request),
                        counts,
                        loop,
                        upstream,
                        query,
                        respond));
          } else {
            query.accept(respond);
          }
        });
  }

  private boolean mayShare(Statement statement, StatementFrame request) {
    return statement.shareable()
        && request.allowsSharing()
        && request.frame().body().length <= MAX_SHARED_BYTES
        && context.config().shares(statement.table());
  }

  /**
   * Executes a statement. If the database has forgotten it and its columns are unchanged, the
   * driver does not notice.
   */
  private void execute(Frame frame, PreparedStatements.Entry entry, Consumer<Frame> callback) {
    RequestKind kind = entry.statement().kind();
    upstream.send(
        frame,
        kind,
        answer -> {
          if (answer.errorCode() != ErrorCode.UNPREPARED) {
            callback.accept(answer);
            return;
          }
          var _ =
              reprepare(frame, entry)
                  .thenAccept(unchanged -> {
                    if (unchanged) {
                      upstream.send(frame, kind, callback);
                    } else {
                      callback.accept(answer);
                    }
                  });
        });
  }

  private CompletableFuture<Boolean> reprepare(Frame execute, PreparedStatements.Entry entry) {
    String text = entry.statement().text();
    if (entry.alteration().isPresent()
        || text.isEmpty()
        || !entry.keyspace().equals(session.scope().keyspace())) {
      return CompletableFuture.completedFuture(false);
    }
    ByteBuffer id = StatementFrame.preparedId(execute);
    CompletableFuture<Boolean> unchanged = repreparing.get(id);
    if (unchanged == null) {
      unchanged =
          upstream
              .read(MessageCodec.encode(execute.version(), new Prepare(text)))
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
    context.prepared().add(before.statement(), before.keyspace(), answer);
    return id.equals(ByteBuffer.wrap(answer.preparedQueryId)) && before.hasShapeOf(answer);
  }
}
