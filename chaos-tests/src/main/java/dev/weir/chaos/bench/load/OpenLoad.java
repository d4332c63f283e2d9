package dev.weir.chaos.bench.load;

import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;

/**
 * Sends requests at a fixed rate, regardless of answers. The sender sleeps between requests,
 * because spinning would take CPU time from the measured processes. Latency counts from the time a
 * request was due, which avoids coordinated omission.
 */
public record OpenLoad(double perSecond) implements Load {

  private static final double SECOND = 1e9;
  private static final ClosedLoad WARMING = new ClosedLoad(16);

  @Override
  public Sample run(Requests requests, Duration time, Ticker ticker) {
    Tally tally = new Tally();
    long begun = ticker.nanos();
    long all = (long) (perSecond * time.toNanos() / SECOND);
    for (long sent = 0; sent < all; ) {
      long due = Math.min(all, dueBy(ticker.nanos() - begun));
      for (; sent < due; sent++) {
        send(requests, sent, begun + dueNanos(sent), tally, ticker);
      }
      LockSupport.parkNanos(begun + dueNanos(sent) - ticker.nanos());
    }
    tally.await(all);
    return tally.sample(begun, ticker, perSecond);
  }

  /** At a low rate the JIT compiler would need minutes to find the hot code. */
  @Override
  public Load warming() {
    return WARMING;
  }

  /** Returns how many requests are due within {@code nanos}. */
  long dueBy(long nanos) {
    return (long) (nanos * perSecond / SECOND) + 1;
  }

  /** Returns when a request is due, relative to the first. */
  long dueNanos(long number) {
    return (long) (number * SECOND / perSecond);
  }

  private static void send(
      Requests requests, long number, long dueNanos, Tally tally, Ticker ticker) {
    var _ =
        requests
            .send(number)
            .whenComplete((value, failure) -> {
              if (failure == null) {
                tally.answered(ticker.nanos() - dueNanos);
              } else {
                tally.failed(failure);
              }
            });
  }
}
