package dev.weir.node.cql;

import dev.weir.messages.Ticker;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.protocol.RequestStatements;
import dev.weir.node.cql.statements.CqlHandler;
import dev.weir.node.cql.statements.CqlRequest;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.function.Consumer;

/**
 * Dates the writes of one connection that bring no timestamp. Their coordinators' clocks differ,
 * and could reorder them. Runs on the connection's event loop.
 */
final class WriteClock {

  private final InstantSource wall;
  private final Ticker ticker;
  private long lastMicros;

  WriteClock(InstantSource wall, Ticker ticker) {
    this.wall = wall;
    this.ticker = ticker;
  }

  /** Gives such a write the time of its arrival, and a later one than the write before it. */
  void stamp(CqlRequest request, CqlHandler next, Consumer<Frame> respond) {
    RequestStatements write =
        request.kind() == RequestKind.WRITE
            ? new RequestStatements(request.frame(), request.parameters())
            : null;
    if (write == null || write.hasTimestamp()) {
      next.handle(request, respond);
      return;
    }
    // In this order, a pause between the two readings cannot date the write before its arrival.
    long waitedNanos = ticker.nanos() - request.progress().arrivedNanos();
    Instant arrival = wall.instant().minusNanos(waitedNanos);
    lastMicros = Math.max(lastMicros + 1, ChronoUnit.MICROS.between(Instant.EPOCH, arrival));
    next.handle(request.withFrame(write.withTimestamp(lastMicros).frame()), respond);
  }
}
