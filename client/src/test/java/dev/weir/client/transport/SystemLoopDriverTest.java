package dev.weir.client.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BrokenBarrierException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.CyclicBarrier;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which thread runs a turn, and that no wake-up is lost. */
@Timeout(60)
class SystemLoopDriverTest {

  private static final String OWN_THREAD = "weir-client-io";

  /** Runs tasks in turns and records the threads. */
  private static final class Worker implements Ground.Turns {
    final Queue<Runnable> tasks = new ConcurrentLinkedQueue<>();
    final AtomicBoolean busy = new AtomicBoolean();
    final AtomicInteger overlaps = new AtomicInteger();
    final Queue<String> givers = new ConcurrentLinkedQueue<>();
    final AtomicInteger ends = new AtomicInteger();

    /** When the next turn is due. */
    volatile long dueNanos = Long.MAX_VALUE;

    @Override
    public void turn() {
      if (!busy.compareAndSet(false, true)) {
        overlaps.incrementAndGet();
      }
      if (dueNanos - System.nanoTime() <= 0) {
        dueNanos = Long.MAX_VALUE;
        givers.add(Thread.currentThread().getName());
      }
      for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
        givers.add(Thread.currentThread().getName());
        task.run();
      }
      busy.set(false);
    }

    @Override
    public long leftNanos() {
      if (!tasks.isEmpty()) {
        return 0;
      }
      long due = dueNanos;
      return due == Long.MAX_VALUE ? NEVER : Math.max(0, due - System.nanoTime());
    }

    @Override
    public void end() {
      ends.incrementAndGet();
    }
  }

  private final Worker worker = new Worker();
  private final SystemLoopDriver driver = new SystemLoopDriver(worker, System::nanoTime);

  @AfterEach
  void stop() {
    driver.stop();
  }

  private void execute(Runnable task) {
    worker.tasks.add(task);
    driver.wake();
  }

  /** Waits until the selector thread sleeps, so that the caller runs the turn. */
  private void awaitSleep() {
    await()
        .until(() -> {
          worker.givers.clear();
          execute(() -> {});
          return worker.givers.contains(Thread.currentThread().getName());
        });
    worker.givers.clear();
  }

  @Test
  void caller_runsTheLoop_whileTheThreadSleeps() {
    driver.start();
    awaitSleep();
    List<String> done = new ArrayList<>();
    for (int i = 0; i < 10; i++) {
      execute(() -> done.add("done"));
    }
    assertThat(done).hasSize(10);
    assertThat(worker.givers).containsOnly(Thread.currentThread().getName());
  }

  @Test
  void callerWithANearlyFullStack_runsNoTurn() throws InterruptedException {
    driver.start();
    awaitSleep();
    AtomicInteger begun = new AtomicInteger();
    AtomicInteger ended = new AtomicInteger();
    Runnable task =
        () -> {
          begun.incrementAndGet();
          nest(20, ended::incrementAndGet);
        };
    for (int i = 0; i < 10; i++) {
      Thread caller = new Thread(null, () -> executeAtEveryDepth(task), "endless", 256 << 10);
      caller.setUncaughtExceptionHandler((thread, failure) -> {});
      caller.start();
      caller.join();
      awaitSleep();
    }

    assertThat(ended).hasPositiveValue().hasValue(begun.get());
  }

  @SuppressWarnings("InfiniteRecursion")
  private void executeAtEveryDepth(Runnable task) {
    execute(task);
    executeAtEveryDepth(task);
  }

  private static void nest(int frames, Runnable innermost) {
    if (frames == 0) {
      innermost.run();
    } else {
      nest(frames - 1, innermost);
    }
  }

  @Test
  void loop_isNotReentered_butRunsAgain() {
    driver.start();
    awaitSleep();
    List<String> order = new ArrayList<>();
    CountDownLatch inner = new CountDownLatch(1);
    execute(() -> {
      assertThat(driver.mustNotWait()).isTrue();
      driver.wake();
      order.add("outer");
    });
    execute(() -> {
      execute(inner::countDown);
      order.add("second");
    });
    await().until(() -> inner.getCount() == 0);
    assertThat(order).containsExactly("outer", "second");
    assertThat(worker.overlaps).hasValue(0);
    assertThat(driver.mustNotWait()).isFalse();
  }

  @Test
  void earlierTimer_endsTheSleep() {
    driver.start();
    awaitSleep();
    execute(() -> worker.dueNanos = System.nanoTime() + Duration.ofMillis(50).toNanos());
    await().atMost(Duration.ofSeconds(5)).until(() -> worker.givers.contains(OWN_THREAD));
  }

  /** The threads run in lockstep, so a later wake-up cannot hide a lost one. */
  @Test
  void manyAskAtOnce_eachTaskIsDone_oneAtATime() throws Exception {
    driver.start();
    int askers = 3;
    int rounds = 10_000;
    // Not atomic: the count is right only if turns are serialised.
    int[] count = new int[1];
    CyclicBarrier together = new CyclicBarrier(askers);
    AtomicInteger finished = new AtomicInteger();
    List<Thread> threads = new ArrayList<>();
    for (int i = 0; i < askers; i++) {
      boolean rouses = i == 0;
      Thread thread =
          new Thread(() -> {
            try {
              for (int round = 0; round < rounds; round++) {
                CountDownLatch done = new CountDownLatch(1);
                together.await();
                execute(() -> {
                  count[0]++;
                  if (rouses) {
                    // Makes the next wake-ups race with the selector thread going to sleep.
                    worker.dueNanos = System.nanoTime();
                  }
                  done.countDown();
                });
                done.await();
              }
              finished.incrementAndGet();
            } catch (InterruptedException | BrokenBarrierException e) {
              // The assertion on finished threads reports it.
            }
          });
      thread.start();
      threads.add(thread);
    }
    for (Thread thread : threads) {
      thread.join(Duration.ofSeconds(50).toMillis());
    }
    assertThat(finished).hasValue(askers);
    assertThat(worker.overlaps).hasValue(0);
    AtomicInteger total = new AtomicInteger();
    execute(() -> total.set(count[0]));
    await().until(() -> total.get() == askers * rounds);
  }

  @Test
  void turnThatFails_endsNeitherTheClientNorTheCallersCall() {
    driver.start();
    awaitSleep();
    List<Throwable> told = new CopyOnWriteArrayList<>();
    Thread caller =
        new Thread(() ->
            execute(() -> {
              throw new IllegalStateException("a defect");
            }));
    caller.setUncaughtExceptionHandler((thread, failure) -> told.add(failure));
    caller.start();
    await().until(() -> !told.isEmpty());
    worker.busy.set(false);

    CountDownLatch next = new CountDownLatch(1);
    execute(next::countDown);

    await().until(() -> next.getCount() == 0);
    assertThat(told).hasSize(1);
    assertThat(worker.ends).hasValue(0);
  }

  @Test
  void stop_withinATurn_endsAfterIt() {
    driver.start();
    awaitSleep();
    execute(() -> {
      driver.stop();
      assertThat(worker.ends).hasValue(0);
    });
    await().until(() -> worker.ends.get() == 1);
  }
}
