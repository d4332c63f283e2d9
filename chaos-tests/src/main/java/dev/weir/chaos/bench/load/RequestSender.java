package dev.weir.chaos.bench.load;

import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;

/** Sends the requests of a load. */
@FunctionalInterface
public interface RequestSender {

  /**
   * Sends one request without blocking.
   *
   * @param number how many requests this load has sent before
   */
  CompletionStage<?> send(long number);

  /** Sends {@code count} requests with bounded concurrency. Blocks, and throws if any fails. */
  default void sendAll(long count, int concurrency) {
    Semaphore free = new Semaphore(concurrency);
    AtomicLong failures = new AtomicLong();
    for (long number = 0; number < count; number++) {
      free.acquireUninterruptibly();
      var _ =
          send(number)
              .whenComplete((_, failure) -> {
                failures.addAndGet(failure == null ? 0 : 1);
                free.release();
              });
    }
    free.acquireUninterruptibly(concurrency);
    if (failures.get() > 0) {
      throw new InvalidMeasurementException("%s of %d requests failed".formatted(failures, count));
    }
  }
}
