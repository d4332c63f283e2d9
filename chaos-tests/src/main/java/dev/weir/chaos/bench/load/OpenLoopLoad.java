package dev.weir.chaos.bench.load;

import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends requests at a fixed rate, regardless of answers. The sender sleeps between requests,
 * because spinning would take CPU time from the measured processes. Latency counts from the time a
 * request was due, which avoids coordinated omission.
 */
public record OpenLoopLoad(double perSecond) implements LoadGenerator {

  private static final double SECOND = 1e9;
  private static final ClosedLoopLoad WARMING = new ClosedLoopLoad(16);

  @Override
  public RoundResult run(RequestSender requests, Duration time, Ticker ticker) {
    RequestCounts counts = new RequestCounts();
    long begun = ticker.nanos();
    long all = (long) (perSecond * time.toNanos() / SECOND);
    for (long sent = 0; sent < all; ) {
      long due = Math.min(all, dueBy(ticker.nanos() - begun));
      for (; sent < due; sent++) {
        send(requests, sent, begun + dueNanos(sent), counts, ticker);
      }
      LockSupport.parkNanos(begun + dueNanos(sent) - ticker.nanos());
    }
    counts.await(all);
    return counts.sample(begun, ticker, perSecond);
  }

  /** At a low rate the JIT compiler would need minutes to find the hot code. */
  @Override
  public LoadGenerator warming() {
    return WARMING;
  }

  /** Returns how many requests are due within {@code nanos}. */
  long dueBy(long nanos) {
    return (long) (nanos * perSecond / SECOND) + 1;
  }

  /** Returns when a request is due, relative to the first. */
  public long dueNanos(long number) {
    return (long) (number * SECOND / perSecond);
  }

  private static void send(
      RequestSender requests, long number, long dueNanos, RequestCounts counts, Ticker ticker) {
    var _ =
        requests
            .send(number)
            .whenComplete((value, failure) -> {
              if (failure == null) {
                counts.answered(ticker.nanos() - dueNanos);
              } else {
                counts.failed(failure);
              }
            });
  }
}
