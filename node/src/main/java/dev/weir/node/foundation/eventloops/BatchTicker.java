package dev.weir.node.foundation.eventloops;

import dev.weir.messages.Ticker;
import io.netty.util.concurrent.FastThreadLocal;

/**
 * A clock that stands still for an event loop while it handles the frames of one socket read. A
 * statement would otherwise read the system's clock 13 times.
 *
 * <p>The time is taken after the bytes have arrived, and before anything is sent for them. Leases
 * and the deadlines of writes need the {@code exact} clock, because the process can pause within a
 * batch.
 */
public record BatchTicker(Ticker exact) implements Ticker {
  private static final FastThreadLocal<Batch> CURRENT = new FastThreadLocal<>();

  private record Batch(Ticker source, long nanos) {}

  @Override
  public long nanos() {
    Batch batch = CURRENT.getIfExists();
    return batch != null && batch.source().equals(exact) ? batch.nanos() : exact.nanos();
  }

  /** Stops this thread's time during {@code work}, for all instances with the same exact clock. */
  public void runBatch(Runnable work) {
    Batch outer = CURRENT.getIfExists();
    CURRENT.set(new Batch(exact, exact.nanos()));
    try {
      work.run();
    } finally {
      CURRENT.set(outer);
    }
  }
}
