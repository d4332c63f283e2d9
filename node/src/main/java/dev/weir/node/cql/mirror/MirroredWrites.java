package dev.weir.node.cql.mirror;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.MalformedFrameException;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.protocol.RequestStatements;
import dev.weir.node.cql.statements.CqlTokenizer;
import dev.weir.node.cql.statements.Statement;
import io.netty.channel.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/**
 * Repeats the writes of one driver connection on a copy's target. Each write that may have changed
 * a copied table is acknowledged by the target, or reported as missed. The driver never waits for
 * the target's answer to a write, and never gets one of its errors.
 *
 * <p>The methods return actions, which pass exactly one answer to their argument. Without a copy,
 * they only run the request on the source. Runs on the connection's event loop.
 */
public final class MirroredWrites {
  /**
   * A write that reaches the target this late may have been overtaken by the repair of a later
   * deletion, which found nothing to delete.
   */
  private static final Duration LATE = Duration.ofMillis(200);

  /** These errors come before a write has reached any replica. */
  private static final Set<Integer> WITHOUT_EFFECT =
      Set.of(
          ErrorCode.SYNTAX_ERROR,
          ErrorCode.INVALID,
          ErrorCode.UNAUTHORIZED,
          ErrorCode.UNPREPARED,
          ErrorCode.PROTOCOL_ERROR,
          ErrorCode.IS_BOOTSTRAPPING);

  /** Enough for the name of a table in ALTER, DROP or TRUNCATE, and the word after it. */
  private static final int LEADING_TOKENS = 8;

  private final Mirror mirror;
  private final EventLoop loop;

  public MirroredWrites(Mirror mirror, EventLoop loop) {
    this.mirror = mirror;
    this.loop = loop;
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
    long arrivalNanos = mirror.ticker.nanos();
    if (active.isEmpty()) {
      return respond ->
          runCounted(
              mirror.underWay,
              source,
              frame,
              answer -> {
                afterUnplanned(frame, keyspace, arrivalNanos, answer);
                respond.accept(answer);
              });
    }
    MirrorPlan plan = active.orElseThrow().plan();
    RequestStatements request = new RequestStatements(frame);
    Optional<CopiedWrite> write = analyse(request, plan, plan.wall().instant(), keyspace);
    RequestStatements dated =
        write.filter(CopiedWrite::repeatable).isPresent() && !request.hasTimestamp()
            ? request.withTimestamp(mirror.nextMicros(plan.wall()))
            : request;
    return respond ->
        runCounted(
            write.isPresent() ? mirror.underWay : mirror.underWayElsewhere,
            source,
            dated.frame(),
            answer -> {
              if (mirror.active().orElse(null) != active.orElseThrow()) {
                afterUnplanned(dated.frame(), keyspace, arrivalNanos, answer);
                respond.accept(answer);
              } else if (write.isEmpty() || WITHOUT_EFFECT.contains(answer.errorCode())) {
                respond.accept(answer);
              } else {
                repeat(active.orElseThrow(), write.orElseThrow(), dated, answer, respond);
              }
            });
  }

  private static void runCounted(
      AtomicInteger count,
      BiConsumer<Frame, Consumer<Frame>> source,
      Frame frame,
      Consumer<Frame> callback) {
    count.incrementAndGet();
    source.accept(
        frame,
        answer -> {
          callback.accept(answer);
          count.decrementAndGet();
        });
  }

  private Optional<CopiedWrite> analyse(
      RequestStatements request, MirrorPlan plan, Instant arrival, String keyspace) {
    return CopiedWrite.of(request, plan, arrival, part -> mirror.accesses(part, keyspace));
  }

  /** A plan may have started while the source ran the write. */
  private void afterUnplanned(Frame frame, String keyspace, long arrivalNanos, Frame answer) {
    MirrorPlan plan = mirror.active().map(Mirror.Active::plan).orElse(null);
    if (plan == null || WITHOUT_EFFECT.contains(answer.errorCode())) {
      return;
    }
    Instant arrival = plan.wall().instant().minusNanos(mirror.ticker.nanos() - arrivalNanos);
    try {
      RequestStatements request = new RequestStatements(frame);
      analyse(request, plan, arrival, keyspace)
          .ifPresent(write -> {
            announce(plan, write, request);
            miss(plan, write, request, answer, false);
          });
    } catch (MalformedFrameException _) {
      plan.missed().onUnknownRows("a batch could not be read");
    }
  }

  /** Tells the copy of a write, and returns whether the copy lets it be mirrored. */
  private static boolean announce(MirrorPlan plan, CopiedWrite write, RequestStatements request) {
    write.announceTo(plan.missed());
    return !request.isBelowQuorum() || plan.missed().admitBelowQuorum();
  }

  private void repeat(
      Mirror.Active active,
      CopiedWrite write,
      RequestStatements request,
      Frame answer,
      Consumer<Frame> respond) {
    boolean admitted = announce(active.plan(), write, request);
    Optional<TargetLink> link =
        active
            .links()
            .filter(_ -> admitted && write.repeatable() && answer.opcode() == Opcode.RESULT)
            .map(links -> links.get(loop, request.frame().version(), write.keyspace()))
            .filter(TargetLink::tryAcquire);
    int[] slots = write.slots();
    int bytes = request.frame().body().length;
    // The write is on record before the driver hears of it, so that its next read finds it.
    if (link.isEmpty() || !mirror.unfinished.tryEnqueue(slots, bytes)) {
      link.ifPresent(unused -> unused.breaker().release());
      miss(active.plan(), write, request, answer, false);
      respond.accept(answer);
      return;
    }
    respond.accept(answer);
    TargetLink target = link.orElseThrow();
    long sentNanos = mirror.ticker.nanos();
    target.send(
        request,
        RequestKind.WRITE,
        mirror.prepared,
        repeated -> {
          if (repeated.opcode() == Opcode.RESULT) {
            target.breaker().onSuccess();
            mirror.mirrored.increment();
            if (write.mayEmptyRow() || mirror.ticker.nanos() - sentNanos > LATE.toNanos()) {
              mirror.unfinished.miss(write.knownSlots());
              write.reportKnownRowsTo(active.plan().missed(), request, answer, false);
            }
          } else {
            target.breaker().onFailure();
            int code = repeated.errorCode();
            boolean refused = WITHOUT_EFFECT.contains(code) || code == ErrorCode.UNAVAILABLE;
            miss(active.plan(), write, request, answer, !refused);
          }
          mirror.unfinished.dequeue(slots, bytes);
        });
  }

  private void miss(
      MirrorPlan plan,
      CopiedWrite write,
      RequestStatements request,
      Frame answer,
      boolean mayArrive) {
    (write.repeatable() ? mirror.dropped : mirror.unrepeatable).increment();
    mirror.unfinished.miss(write.slots());
    write.reportTo(plan.missed(), request, answer, mayArrive);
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
        || (words.contains("with") && !changesDefaultTtl(statement))) {
      return;
    }
    boolean wholeKeyspace = words.contains("keyspace") || words.contains("schema");
    for (String table : plan.tables().keySet()) {
      int dot = table.indexOf('.');
      if (words.contains(wholeKeyspace ? table.substring(0, dot) : table.substring(dot + 1))) {
        mirror.unfinished.miss(new int[] {UnfinishedWrites.ANY_PARTITION});
        plan.missed()
            .onUnknownRows(
                table, "'%s' ran on %s, in the source only".formatted(words.getFirst(), table));
      }
    }
  }

  private static boolean changesDefaultTtl(Statement statement) {
    return statement.text().toLowerCase(Locale.ROOT).contains("default_time_to_live");
  }
}
