package dev.weir.chaos.nemesis;

import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/** Slows a process by freezing it for 90 ms of every 100 ms, until closed. */
public final class ProcessThrottle implements AutoCloseable {

  private static final long PERIOD_MILLIS = 100;
  private static final long RUNS_MILLIS = 10;

  private final Runnable pause;
  private final Runnable resume;
  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("slow-motion").factory());

  /**
   * Starts throttling.
   *
   * @param pause freezes the process; throttling stops if it throws
   * @param resume resumes the process
   */
  public ProcessThrottle(Runnable pause, Runnable resume) {
    this.pause = pause;
    this.resume = resume;
    var _ =
        scheduler.scheduleAtFixedRate(this::runBriefly, 0, PERIOD_MILLIS, TimeUnit.MILLISECONDS);
  }

  private void runBriefly() {
    resume.run();
    try {
      TimeUnit.MILLISECONDS.sleep(RUNS_MILLIS);
      pause.run();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  /** Stops throttling and resumes the process. */
  @Override
  public void close() {
    scheduler.shutdownNow();
    try {
      if (scheduler.awaitTermination(1, TimeUnit.SECONDS)) {
        resume.run();
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    } catch (RuntimeException _) {
      // The process has exited.
    }
  }
}
