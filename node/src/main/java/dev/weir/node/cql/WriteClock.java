package dev.weir.node.cql;

import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.protocol.RequestStatements;
import dev.weir.node.cql.statements.CqlHandler;
import dev.weir.node.cql.statements.CqlRequest;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;

/**
 * Sets the timestamp of a write that brings none, if the write may run twice: on a copy's target,
 * or in another region. Both runs then write the same cells. Any other write gets its time from the
 * database, so this host's clock decides nothing. Runs on the connection's event loop.
 */
final class WriteClock {

  private final EndpointContext context;
  private long lastMicros;

  WriteClock(EndpointContext context) {
    this.context = context;
  }

  /** Gives such a write the time of its arrival, and a later one than the write before it. */
  void stamp(CqlRequest request, CqlHandler next, Consumer<Frame> respond) {
    RequestStatements write =
        request.kind() == RequestKind.WRITE
            ? new RequestStatements(request.frame(), request.parameters())
            : null;
    if (write == null || write.hasTimestamp() || !mayRunTwice(write)) {
      next.handle(request, respond);
      return;
    }
    // In this order, a pause between the two readings cannot date the write before its arrival.
    long waitedNanos = context.ticker().nanos() - request.progress().arrivedNanos();
    Instant arrival = context.wall().instant().minusNanos(waitedNanos);
    lastMicros = Math.max(lastMicros + 1, ChronoUnit.MICROS.between(Instant.EPOCH, arrival));
    next.handle(request.withFrame(write.withTimestamp(lastMicros).frame()), respond);
  }

  private boolean mayRunTwice(RequestStatements write) {
    return context.mirror().isActive() || RegionalStatement.mayFailOver(context, write);
  }
}
