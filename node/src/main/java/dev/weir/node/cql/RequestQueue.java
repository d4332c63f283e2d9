package dev.weir.node.cql;

import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import dev.weir.node.cql.protocol.Frame;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.BiConsumer;
import java.util.function.Function;

/**
 * Starts the requests of one connection in order, up to a limit at a time. A request that changes
 * the connection's state runs alone. Otherwise a waiting read could run after a later USE, and
 * answer other drivers from the wrong keyspace.
 */
final class RequestQueue {
  private final int limit;
  private final Function<Frame, StatementRouter.Route> router;
  private final BiConsumer<Frame, Frame> respond;
  private final Queue<Frame> waiting = new ArrayDeque<>();
  private int running;

  /** Nothing starts until all running requests have ended. */
  private boolean blocked;

  /** An immediate answer must not start the next request recursively. */
  private boolean starting;

  /**
   * Creates an empty queue.
   *
   * @param respond gets each request once, with its answer
   */
  RequestQueue(
      int limit, Function<Frame, StatementRouter.Route> router, BiConsumer<Frame, Frame> respond) {
    this.limit = limit;
    this.router = router;
    this.respond = respond;
  }

  void add(Frame request) {
    if (request.opcode() == Opcode.OPTIONS) {
      // A heartbeat waits for nothing.
      start(request, router.apply(request));
    } else {
      waiting.add(request);
      startWaiting();
    }
  }

  /** The number of unanswered requests. */
  int size() {
    return running + waiting.size();
  }

  private void startWaiting() {
    if (starting) {
      return;
    }
    starting = true;
    try {
      while (!waiting.isEmpty() && !blocked && running < limit) {
        StatementRouter.Route route = router.apply(waiting.element());
        blocked = route.kind().isExclusive();
        if (!blocked || running == 0) {
          start(waiting.remove(), route);
        }
      }
    } finally {
      starting = false;
    }
  }

  private void start(Frame request, StatementRouter.Route route) {
    running++;
    route
        .action()
        .accept(answer -> {
          running--;
          blocked &= running > 0;
          respond.accept(request, answer);
          startWaiting();
        });
  }
}
