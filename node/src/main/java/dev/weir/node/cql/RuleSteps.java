package dev.weir.node.cql;

import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.routing.Partitions;
import dev.weir.node.cql.rules.ActiveRule;
import dev.weir.node.cql.rules.Rules;
import dev.weir.node.cql.rules.Ruling;
import dev.weir.node.cql.statements.CqlHandler;
import dev.weir.node.cql.statements.CqlRequest;
import dev.weir.node.cql.statements.Partition;
import dev.weir.node.cql.statements.Shape;
import dev.weir.node.cql.upstream.Upstream;
import io.netty.channel.EventLoop;
import java.util.List;
import java.util.function.Consumer;

/**
 * The steps of {@link StatementRouter} that carry out the operator's rules. They run on one
 * connection's event loop.
 */
final class RuleSteps {

  private final EndpointContext context;
  private final DriverSession session;
  private final Upstream upstream;
  private final EventLoop loop;

  /** The latest caller's names, with its name in reports first. */
  private List<String> callerNames = List.of("");

  RuleSteps(EndpointContext context, DriverSession session, Upstream upstream, EventLoop loop) {
    this.context = context;
    this.session = session;
    this.upstream = upstream;
    this.loop = loop;
  }

  /** The ruling of a request that has passed {@link #judge}, or of the query that it leads. */
  static Ruling rulingOf(CqlRequest request) {
    return DriverRequest.of(request).ruling();
  }

  /** Finds the request's rules, and refuses it if one blocks it. */
  void judge(CqlRequest arrived, String caller, CqlHandler next, Consumer<Frame> respond) {
    Rules rules = context.rules();
    if (rules.isEmpty() || !arrived.isOnData()) {
      DriverRequest.of(arrived).onJudged(Ruling.NONE);
      next.handle(arrived, respond);
      return;
    }
    Shape shape = arrived.statement().shape();
    List<Partition> partitions = List.of();
    CqlRequest request = arrived;
    if (rules.needsPartitions(shape)) {
      request = context.pools().partitions().locate(arrived);
      partitions = context.pools().partitions().allOf(request).known();
    }
    boolean judgedBefore = session.isPeer() && !session.isRegional();
    Ruling ruling = rules.judge(shape, partitions, namesOf(caller), !judgedBefore);
    if (session.isPeer()) {
      ruling = judgedBefore ? ruling.onlySharing() : ruling.withoutMaxAge();
    }
    DriverRequest.of(request).onJudged(ruling);
    if (ruling.block().isEmpty()) {
      next.handle(request, respond);
    } else {
      context.metrics().refused(CqlMetrics.Refusal.RULE);
      respond.accept(ErrorFrames.blocked(request.frame(), ruling.block().orElseThrow().refuse()));
    }
  }

  /** A report names a caller as {@code ADDRESS} or {@code ADDRESS (APPLICATION)}. */
  private List<String> namesOf(String caller) {
    if (!callerNames.getFirst().equals(caller)) {
      int end = caller.indexOf(" (");
      callerNames =
          end < 0 || !caller.endsWith(")")
              ? List.of(caller)
              : List.of(
                  caller, caller.substring(0, end), caller.substring(end + 2, caller.length() - 1));
    }
    return callerNames;
  }

  /** Ends the kept answers that a statement may have outdated. */
  void noteWrite(CqlRequest request, CqlHandler next, Consumer<Frame> respond) {
    if (request.kind().isRepeatable()) {
      next.handle(request, respond);
      return;
    }
    next.handle(
        request,
        answer -> {
          // A rule may have come while the write ran.
          if (context.rules().isReusing()) {
            Partitions.Found found = context.pools().partitions().allOf(request);
            context
                .sharedReads()
                .onWritten(
                    request.statement().shape(), found.complete() ? found.known() : List.of());
          }
          respond.accept(answer);
        });
  }

  /** Holds a place of each limit while the statement runs. */
  void limit(CqlRequest request, CqlHandler next, Consumer<Frame> respond) {
    limit(rulingOf(request).limits(), 0, request, next, respond);
  }

  private void limit(
      List<ActiveRule> limits,
      int taken,
      CqlRequest request,
      CqlHandler next,
      Consumer<Frame> respond) {
    if (taken == limits.size()) {
      next.handle(request, respond);
      return;
    }
    ActiveRule rule = limits.get(taken);
    Consumer<Frame> releasing =
        answer -> {
          rule.places().release();
          respond.accept(answer);
        };
    Runnable run = () -> limit(limits, taken + 1, request, next, releasing);
    if (rule.places().tryTake()) {
      run.run();
      return;
    }
    request.progress().onQueued();
    rule.places()
        .await(placed ->
            loop.execute(() -> {
              if (placed && isAwaited(request)) {
                request.progress().onStarted(context.ticker().nanos());
                run.run();
              } else {
                context.metrics().refused(CqlMetrics.Refusal.RULE);
                (placed ? releasing : respond)
                    .accept(ErrorFrames.limited(request.frame(), rule.refuse()));
              }
            }));
  }

  private boolean isAwaited(CqlRequest request) {
    return !(upstream.isGone() || request.progress().isGone())
        || (request.progress() instanceof SharedQuery query && query.servesOthers());
  }
}
