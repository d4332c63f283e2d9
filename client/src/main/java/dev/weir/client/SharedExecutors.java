package dev.weir.client;

import java.time.Duration;
import java.util.concurrent.Executor;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.ForkJoinWorkerThread;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Executors for tasks that may block, shared by all clients of the process. They grow to a maximum
 * before tasks queue. The common pool is unsuitable: it has one thread on two processors, and other
 * code may block it. Fork-join pools accept a task in a tenth of the time that other pools need to
 * wake a thread.
 */
final class SharedExecutors {

  /** How many callbacks may block without delaying others. */
  static final int MAX_CALLBACKS = 64;

  private static final int MAX_BACKGROUND = 16;
  private static final Duration IDLE = Duration.ofSeconds(5);

  /** The default callback executor. */
  static final Executor CALLBACKS = growing("weir-callback", MAX_CALLBACKS);

  /** Reads and verifies certificates, and runs callbacks that the configured executor rejects. */
  static final Executor BACKGROUND = growing("weir-client-chore", MAX_BACKGROUND);

  private SharedExecutors() {}

  private static Executor growing(String name, int max) {
    AtomicInteger count = new AtomicInteger();
    ForkJoinPool.ForkJoinWorkerThreadFactory threads =
        pool -> {
          ForkJoinWorkerThread thread =
              ForkJoinPool.defaultForkJoinWorkerThreadFactory.newThread(pool);
          thread.setName(name + "-" + count.incrementAndGet());
          return thread;
        };
    return new ForkJoinPool(
        max,
        threads,
        null, // The default uncaught-exception handler.
        true,
        0,
        max,
        1,
        pool -> true,
        IDLE.toSeconds(),
        TimeUnit.SECONDS);
  }
}
