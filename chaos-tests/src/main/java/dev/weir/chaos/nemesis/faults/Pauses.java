package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.Patience;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.nemesis.Guardian;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Faults that freeze a node with SIGSTOP. */
final class Pauses {

  private Pauses() {}

  /** The node to freeze. It resumes on close, or when this process dies. */
  private static final class Victim implements AutoCloseable {

    private final Scene scene;
    private final NodePlan node;
    private final long pid;
    private final Guardian guardian;

    Victim(Scene scene, NodePlan node) {
      this.scene = scene;
      this.node = node;
      this.pid = scene.cluster().pid(node.id());
      this.guardian = scene.guard(pid);
    }

    void pause() {
      scene.cluster().pause(node.id());
    }

    boolean isStopped() {
      return Scene.isStopped(pid);
    }

    void resume() {
      scene.cluster().resume(node.id());
    }

    @Override
    public void close() {
      if (scene.cluster().isRunning(node.id())) {
        resume();
      }
      guardian.close();
    }

    @Override
    public String toString() {
      return node.id().toString();
    }
  }

  /** F4: freezes a node for the whole duration. */
  static final class Long extends Harm {

    private @Nullable Victim victim;

    Long(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      victim = new Victim(scene, anyRunning());
      victim.pause();
    }

    @Override
    void look() {
      saw("freeze " + victim, victim != null && victim.isStopped(), "the kernel calls it stopped");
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
  static final class Short extends Harm {

    private static final Duration BREAK = Duration.ofMillis(300);
    private static final int LEAST_MILLIS = 200;
    private static final int MOST_MILLIS = 1_200;

    private final AtomicInteger pauses = new AtomicInteger();
    private @Nullable Victim victim;

    Short(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      Victim found = new Victim(scene, anyRunning());
      victim = found;
      again(BREAK, () -> pause(found));
    }

    private void pause(Victim found) {
      found.pause();
      Patience.pass(Duration.ofMillis(random.nextInt(LEAST_MILLIS, MOST_MILLIS)), scene.ticker());
      pauses.addAndGet(found.isStopped() ? 1 : 0);
      found.resume();
    }

    @Override
    void look() {
      saw("pause " + victim, pauses.get() > 1, pauses + " times");
    }

    @Override
    void heal() {
      rest();
      if (victim != null) {
        victim.close();
        victim = null;
      }
    }
  }
}
