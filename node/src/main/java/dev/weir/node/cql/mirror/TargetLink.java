package dev.weir.node.cql.mirror;

import com.datastax.oss.protocol.internal.ProtocolConstants.ConsistencyLevel;
import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.ResultKind;
import com.datastax.oss.protocol.internal.request.Prepare;
import com.datastax.oss.protocol.internal.response.result.Prepared;
import dev.weir.messages.Ticker;
import dev.weir.node.cql.protocol.BodyReader;
import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.protocol.RequestStatements;
import dev.weir.node.cql.protocol.TimeoutTerms;
import dev.weir.node.cql.statements.PreparedStatements;
import dev.weir.node.cql.upstream.DatabaseConnector;
import dev.weir.node.cql.upstream.Upstream;
import dev.weir.node.foundation.breaker.ProbingBreaker;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * Runs drivers' frames on the target, under the copy's login. It prepares their statements there,
 * because the two databases may give them different ids. A failing target gets one request after
 * each rest, until one succeeds. Runs on one event loop.
 */
final class TargetLink implements Upstream.Owner {
  private static final Duration TICK = Duration.ofMillis(500);
  private static final Duration FIRST_REST = Duration.ofSeconds(1);
  private static final Duration MAX_REST = Duration.ofSeconds(4);
  private static final int FAILURES_BEFORE_REST = 16;
  private static final int MAX_IDS = 4_096;

  private final DatabaseConnector connector;
  private final EventLoop loop;
  private final List<Upstream.HandshakeStep> handshake;
  private final ProbingBreaker breaker;
  private final PeriodicTask timer;

  /** The target's id for each of the source's. */
  private final Map<ByteBuffer, CompletableFuture<ByteBuffer>> ids = new HashMap<>();

  private Upstream upstream;
  private boolean closed;

  TargetLink(
      DatabaseConnector connector,
      EventLoop loop,
      List<Upstream.HandshakeStep> handshake,
      Ticker ticker) {
    this.connector = connector;
    this.loop = loop;
    this.handshake = handshake;
    breaker = new ProbingBreaker(ticker, FAILURES_BEFORE_REST, FIRST_REST, MAX_REST);
    upstream = new Upstream(connector, loop, this);
    timer = PeriodicTask.schedule(loop, TICK, TICK, () -> upstream.tick());
  }

  /** Whether a request may be sent. If so, the caller tells the {@link #breaker} how it ends. */
  boolean tryAcquire() {
    return !closed && breaker.tryAcquire();
  }

  ProbingBreaker breaker() {
    return breaker;
  }

  /**
   * Sends a request. The callback gets exactly one answer, possibly before this method returns.
   *
   * @param texts gives the text of each prepared statement
   */
  void send(
      RequestStatements request,
      RequestKind kind,
      PreparedStatements texts,
      Consumer<Frame> callback) {
    attempt(
        request,
        kind,
        texts,
        answer -> {
          if (answer.errorCode() == ErrorCode.UNPREPARED) {
            forgetIds(request);
            attempt(request, kind, texts, callback);
          } else {
            callback.accept(answer);
          }
        });
  }

  private void attempt(
      RequestStatements request,
      RequestKind kind,
      PreparedStatements texts,
      Consumer<Frame> callback) {
    Map<ByteBuffer, CompletableFuture<ByteBuffer>> needed = new HashMap<>();
    for (RequestStatements.Part part : request.parts()) {
      part.id().ifPresent(id -> needed.put(id, targetId(id, request.frame().version(), texts)));
    }
    // The comparison and the repairs read a local quorum, which has to hold every mirrored write.
    int consistency =
        kind == RequestKind.WRITE && request.isBelowQuorum()
            ? ConsistencyLevel.LOCAL_QUORUM
            : request.consistency();
    var _ =
        CompletableFuture.allOf(needed.values().toArray(CompletableFuture<?>[]::new))
            .whenComplete((_, failure) -> {
              if (failure == null) {
                upstream.send(
                    request.withIds(id -> needed.getOrDefault(id, unknown()).join(), consistency),
                    kind,
                    callback);
              } else {
                callback.accept(
                    ErrorFrames.notRun(request.frame(), "the target cannot prepare it"));
              }
            });
  }

  private CompletableFuture<ByteBuffer> targetId(
      ByteBuffer sourceId, int version, PreparedStatements texts) {
    CompletableFuture<ByteBuffer> id = ids.get(sourceId);
    if (id == null || id.isCompletedExceptionally()) {
      id =
          texts
              .find(sourceId)
              .map(entry -> prepare(version, entry.statement().text()))
              .orElseGet(TargetLink::unknown);
      if (ids.size() == MAX_IDS) {
        ids.clear();
      }
      ids.put(ByteBuffer.wrap(BodyReader.bytesOf(sourceId)), id);
    }
    return id;
  }

  private CompletableFuture<ByteBuffer> prepare(int version, String text) {
    return upstream
        .read(MessageCodec.encode(version, new Prepare(text)))
        .thenCompose(answer ->
            answer.resultKind() == ResultKind.PREPARED
                ? CompletableFuture.completedFuture(
                    ByteBuffer.wrap(MessageCodec.decode(answer, Prepared.class).preparedQueryId))
                : unknown());
  }

  private static CompletableFuture<ByteBuffer> unknown() {
    return CompletableFuture.failedFuture(new IllegalStateException("not prepared"));
  }

  /** A PREPARE that is under way stays, so that many refused requests share it. */
  private void forgetIds(RequestStatements request) {
    for (RequestStatements.Part part : request.parts()) {
      part.id().ifPresent(id -> ids.computeIfPresent(id, (_, each) -> each.isDone() ? null : each));
    }
  }

  void close() {
    if (!closed) {
      closed = true;
      timer.close();
      upstream.close("the copy has stopped on this node");
    }
  }

  @Override
  public List<Upstream.HandshakeStep> handshake() {
    return handshake;
  }

  @Override
  public boolean isLoginOptional() {
    return true;
  }

  @Override
  public TimeoutTerms termsOf(Frame request) {
    // The copy repairs a late write, so it waits for no statement's own timeout.
    return TimeoutTerms.PLAIN;
  }

  @Override
  public void onNoDatabaseNode(boolean rejected) {
    if (!closed) {
      upstream = new Upstream(connector, loop, this);
    }
  }

  @Override
  public void onReconnect(int retries) {
    // The next database node reports the statements that it lacks.
  }

  @Override
  public void onDatabaseEvent(Frame event) {
    // The link registers for no events.
  }
}
