package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.nemesis.HealingWatchdog;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Faults that freeze a node with SIGSTOP. */
final class ProcessPauses {

  private ProcessPauses() {}

  /** The node to freeze. It resumes on close, or when this process dies. */
  private static final class Victim implements AutoCloseable {

    private final FaultContext context;
    private final NodePlan node;
    private final long pid;
    private final HealingWatchdog watchdog;

    Victim(FaultContext context, NodePlan node) {
      this.context = context;
      this.node = node;
      this.pid = context.cluster().pid(node.id());
      this.watchdog = context.guard(pid);
    }

    void pause() {
      context.cluster().pause(node.id());
    }

    boolean isStopped() {
      return FaultContext.isStopped(pid);
    }

    void resume() {
      context.cluster().resume(node.id());
    }

    @Override
    public void close() {
      if (context.cluster().isRunning(node.id())) {
        resume();
      }
      watchdog.close();
    }

    @Override
    public String toString() {
      return node.id().toString();
    }
  }

  /** F4: freezes a node for the whole duration. */
  static final class LongPause extends RealFault {

    private @Nullable Victim victim;

    LongPause(FaultContext context, PlannedFault plan) {
      super(context, plan);
    }

    @Override
    void inject() {
      victim = new Victim(context, anyRunning());
      victim.pause();
    }

    @Override
    void verify() {
      recordEvidence(
          "freeze " + victim, victim != null && victim.isStopped(), "the kernel calls it stopped");
    }

    @Override
    void heal() {
      if (victim != null) {
        victim.close();
        victim = null;
      }
    }
  }

  /** F5: repeatedly freezes a node for 200 to 1,200 ms. */
  static final class ShortPauses extends RealFault {

    private static final Duration BREAK = Duration.ofMillis(300);
    private static final int LEAST_MILLIS = 200;
    private static final int MOST_MILLIS = 1_200;

    private final AtomicInteger pauses = new AtomicInteger();
    private @Nullable Victim victim;

    ShortPauses(FaultContext context, PlannedFault plan) {
      super(context, plan);
    }

    @Override
    void inject() {
      Victim found = new Victim(context, anyRunning());
      victim = found;
      repeat(BREAK, () -> pause(found));
    }

    private void pause(Victim found) {
      found.pause();
      Eventually.sleep(
          Duration.ofMillis(random.nextInt(LEAST_MILLIS, MOST_MILLIS)), context.ticker());
      pauses.addAndGet(found.isStopped() ? 1 : 0);
      found.resume();
    }

    @Override
    void verify() {
      recordEvidence("pause " + victim, pauses.get() > 1, pauses + " times");
    }

    @Override
    void heal() {
      stopRepeating();
      if (victim != null) {
        victim.close();
        victim = null;
      }
    }
  }
}
