package dev.weir.node.foundation.eventloops;

import dev.weir.messages.Ticker;
import io.netty.util.concurrent.FastThreadLocal;
import org.jspecify.annotations.Nullable;

/**
 * A clock that stands still for an event loop while it handles the frames of one socket read. A
 * statement would otherwise read the system's clock 13 times.
 *
 * <p>The time is taken after the bytes have arrived, and before anything is sent for them. Leases,
 * reported latencies, and the timestamps and deadlines of writes need the {@code exact} clock,
 * because the process can pause within a batch.
 */
public record BatchTicker(Ticker exact) implements Ticker {
  private static final FastThreadLocal<Batch> CURRENT =
      new FastThreadLocal<>() {
        @Override
        protected Batch initialValue() {
          return new Batch();
        }
      };

  private static final class Batch {
    /** Null between batches. */
    @Nullable Ticker source;

    long nanos;
  }

  @Override
  public long nanos() {
    Batch batch = CURRENT.getIfExists();
    return batch != null && exact.equals(batch.source) ? batch.nanos : exact.nanos();
  }

  /** Stops this thread's time during {@code work}, for all instances with the same exact clock. */
  public void runBatch(Runnable work) {
    Batch batch = CURRENT.get();
    batch.source = exact;
    batch.nanos = exact.nanos();
    try {
      work.run();
    } finally {
      batch.source = null;
    }
  }
}
