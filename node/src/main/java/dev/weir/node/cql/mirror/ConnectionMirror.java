package dev.weir.node.cql.mirror;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.MalformedFrameException;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.protocol.RequestStatements;
import dev.weir.node.cql.protocol.StatementFrame;
import dev.weir.node.cql.statements.CqlTokenizer;
import dev.weir.node.cql.statements.RowAccess;
import dev.weir.node.cql.statements.Statement;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;

/**
 * Applies a copy to the requests of one driver connection. Each write that may have changed a
 * copied table is acknowledged by the target, or reported as missed. The driver never waits for the
 * target's answer to a write, and never gets one of its errors.
 *
 * <p>The methods return actions, which pass exactly one answer to their argument. Without a copy,
 * they only run the request on the source. Runs on the connection's event loop.
 */
public final class ConnectionMirror {
  /** After this time, the source answers a turned read. */
  private static final Duration READ_PATIENCE = Duration.ofMillis(250);

  /** The target sees only the copy's login, so the source confirms a driver's right this often. */
  private static final Duration PERMISSION_TIME = Duration.ofSeconds(10);

  /** These errors come before a write has reached any replica. */
  private static final Set<Integer> WITHOUT_EFFECT =
      Set.of(
          ErrorCode.SYNTAX_ERROR,
          ErrorCode.INVALID,
          ErrorCode.UNAUTHORIZED,
          ErrorCode.UNPREPARED,
          ErrorCode.PROTOCOL_ERROR,
          ErrorCode.IS_BOOTSTRAPPING);

  private static final int PERCENT = 100;

  /** Enough for the name of a table in ALTER, DROP or TRUNCATE, and the word after it. */
  private static final int LEADING_TOKENS = 8;

  private final Mirror mirror;
  private final EventLoop loop;
  private final BooleanSupplier hasLogin;

  /** When the source last let this connection read each copied table. */
  private final Map<String, Long> permittedAtNanos = new HashMap<>();

  public ConnectionMirror(Mirror mirror, EventLoop loop, BooleanSupplier hasLogin) {
    this.mirror = mirror;
    this.loop = loop;
    this.hasLogin = hasLogin;
  }

  /** During a copy, returns the id of a batch's statement whose text this node has yet to learn. */
  public Optional<ByteBuffer> unknownStatement(Frame batch) {
    return mirror
        .active()
        .flatMap(_ ->
            new RequestStatements(batch)
                .parts().stream()
                    .flatMap(part -> part.id().stream())
                    .filter(id -> mirror.prepared.find(id).isEmpty())
                    .findFirst());
  }

  /**
   * Returns the action for a write.
   *
   * @param source runs a frame on the source
   */
  public Consumer<Consumer<Frame>> write(
      Frame frame, String keyspace, BiConsumer<Frame, Consumer<Frame>> source) {
    Optional<Mirror.Active> active = mirror.active();
    if (active.isEmpty()) {
      return respond ->
          source.accept(frame, answer -> afterUnplanned(frame, keyspace, answer, respond));
    }
    MirrorPlan plan = active.orElseThrow().plan();
    RequestStatements request = new RequestStatements(frame);
    Optional<CopiedWrite> write = analyse(request, plan, keyspace);
    RequestStatements dated =
        write.filter(CopiedWrite::repeatable).isPresent() && !request.hasTimestamp()
            ? request.withTimestamp(mirror.nextMicros(plan.wall()))
            : request;
    return respond ->
        source.accept(
            dated.frame(),
            answer -> {
              if (mirror.active().orElse(null) != active.orElseThrow()) {
                afterUnplanned(frame, keyspace, answer, respond);
              } else if (write.isEmpty() || WITHOUT_EFFECT.contains(answer.errorCode())) {
                respond.accept(answer);
              } else {
                repeat(active.orElseThrow(), write.orElseThrow(), dated, answer, respond);
              }
            });
  }

  private Optional<CopiedWrite> analyse(
      RequestStatements request, MirrorPlan plan, String keyspace) {
    return CopiedWrite.of(request, plan, part -> mirror.accesses(part, keyspace));
  }

  /** A plan may have started while the source ran the write. */
  private void afterUnplanned(Frame frame, String keyspace, Frame answer, Consumer<Frame> respond) {
    Optional<MirrorPlan> plan = mirror.active().map(Mirror.Active::plan);
    if (plan.isPresent() && !WITHOUT_EFFECT.contains(answer.errorCode())) {
      try {
        analyse(new RequestStatements(frame), plan.orElseThrow(), keyspace)
            .ifPresent(write -> miss(plan.orElseThrow(), write, answer));
      } catch (MalformedFrameException _) {
        plan.orElseThrow().missed().onUnknownRows("a batch could not be read");
      }
    }
    respond.accept(answer);
  }

  private void repeat(
      Mirror.Active active,
      CopiedWrite write,
      RequestStatements request,
      Frame answer,
      Consumer<Frame> respond) {
    Optional<TargetLink> link =
        active
            .links()
            .filter(_ -> write.repeatable() && answer.opcode() == Opcode.RESULT)
            .map(links -> links.get(loop, request.frame().version(), write.keyspace()))
            .filter(TargetLink::isUsable);
    int[] slots = write.slots();
    int bytes = request.frame().body().length;
    // The write is on record before the driver hears of it, so that its next read finds it.
    if (link.isEmpty() || !mirror.unfinished.tryEnqueue(slots, bytes)) {
      miss(active.plan(), write, answer);
      respond.accept(answer);
      return;
    }
    respond.accept(answer);
    TargetLink target = link.orElseThrow();
    target.send(
        request,
        RequestKind.WRITE,
        mirror.prepared,
        repeated -> {
          if (target.record(repeated)) {
            mirror.mirrored.increment();
          } else {
            miss(active.plan(), write, answer);
          }
          mirror.unfinished.dequeue(slots, bytes);
        });
  }

  private void miss(MirrorPlan plan, CopiedWrite write, Frame sourceAnswer) {
    (write.repeatable() ? mirror.dropped : mirror.unrepeatable).increment();
    mirror.unfinished.miss(write.slots());
    write.reportTo(plan.missed(), sourceAnswer.opcode() != Opcode.RESULT);
  }

  /** Returns the action for a statement on schema or roles, which never runs on the target. */
  public Consumer<Consumer<Frame>> administer(
      Statement statement, Consumer<Consumer<Frame>> source) {
    return respond ->
        source.accept(answer -> {
          mirror
              .active()
              .map(Mirror.Active::plan)
              .filter(_ -> !WITHOUT_EFFECT.contains(answer.errorCode()))
              .ifPresent(plan -> reportChangedTables(statement, plan));
          respond.accept(answer);
        });
  }

  /** In doubt it reports a table: the name's keyspace is not looked at. */
  private void reportChangedTables(Statement statement, MirrorPlan plan) {
    List<String> words =
        CqlTokenizer.tokens(statement.text(), LEADING_TOKENS).stream()
            .map(CqlTokenizer::name)
            .toList();
    if (words.isEmpty()
        || !Set.of("truncate", "alter", "drop").contains(words.getFirst())
        || words.contains("with")) {
      return;
    }
    boolean wholeKeyspace = words.contains("keyspace") || words.contains("schema");
    for (String table : plan.tables().keySet()) {
      int dot = table.indexOf('.');
      if (words.contains(wholeKeyspace ? table.substring(0, dot) : table.substring(dot + 1))) {
        mirror.unfinished.miss(new int[] {UnfinishedWrites.ANY_PARTITION});
        plan.missed()
            .onUnknownRows("'%s' ran on %s, in the source only".formatted(words.getFirst(), table));
      }
    }
  }

  /** Returns the action for a read. It chooses the database when it runs. */
  public Consumer<Consumer<Frame>> read(
      Statement statement,
      StatementFrame request,
      String keyspace,
      Consumer<Consumer<Frame>> source) {
    if (mirror.turnedPercent() == 0
        || !statement.shareable()
        || !request.allowsSharing()
        || request.hasPagingState()) {
      return source;
    }
    return respond -> {
      RequestStatements read = new RequestStatements(request.frame());
      Optional<TargetLink> link = mirror.active().flatMap(active -> linkFor(active, read, keyspace));
      if (link.isEmpty()) {
        source.accept(respond);
      } else if (!isPermitted(statement.table())) {
        source.accept(answer -> {
          if (answer.opcode() == Opcode.RESULT) {
            permittedAtNanos.put(statement.table(), mirror.ticker.nanos());
          }
          respond.accept(answer);
        });
      } else {
        readTarget(link.orElseThrow(), read, () -> source.accept(respond), respond);
      }
    };
  }

  /** Returns a link if the read names one partition, which is turned and has no write under way. */
  private Optional<TargetLink> linkFor(
      Mirror.Active active, RequestStatements read, String keyspace) {
    RequestStatements.Part part = read.parts().getFirst();
    for (RowAccess access : mirror.accesses(part, keyspace)) {
      return Optional.ofNullable(active.plan().tables().get(access.table()))
          .flatMap(table -> new StatementKeys(access, table, part.values()).partitions())
          .filter(keys -> keys.size() == 1)
          .map(keys -> StatementKeys.hashOf(keys.getFirst()))
          .filter(hash -> Math.floorMod(hash, PERCENT) < mirror.turnedPercent())
          .filter(hash -> !mirror.unfinished.holdsBack(UnfinishedWrites.slotOf(hash)))
          .flatMap(_ -> active.links())
          .map(links -> links.get(loop, read.frame().version(), CopiedWrite.keyspaceOf(access)));
    }
    return Optional.empty();
  }

  private boolean isPermitted(String table) {
    Long at = permittedAtNanos.get(table);
    return !hasLogin.getAsBoolean()
        || (at != null && mirror.ticker.nanos() - at < PERMISSION_TIME.toNanos());
  }

  private void readTarget(
      TargetLink link, RequestStatements read, Runnable fromSource, Consumer<Frame> respond) {
    Runnable fallBack =
        () -> {
          mirror.fallbackReads.increment();
          fromSource.run();
        };
    if (!link.isUsable()) {
      fallBack.run();
      return;
    }
    Future<?> patience =
        loop.schedule(
            () -> {
              link.recordFailure();
              fallBack.run();
            },
            READ_PATIENCE.toNanos(),
            TimeUnit.NANOSECONDS);
    link.send(
        read,
        RequestKind.READ,
        mirror.prepared,
        answer -> {
          if (!patience.cancel(false)) {
            return;
          }
          if (!link.record(answer)) {
            fallBack.run();
          } else if (answer.isLastPage()) {
            mirror.targetReads.increment();
            respond.accept(answer);
          } else {
            // The source could not continue at the target's paging state.
            fromSource.run();
          }
        });
  }
}
