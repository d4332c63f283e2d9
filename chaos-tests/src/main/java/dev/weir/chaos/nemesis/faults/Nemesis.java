package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.Patience;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;

/**
 * Injects faults on schedule and always heals them at the end. Steps run sequentially: a slow step
 * delays the next fault without shortening it.
 */
public final class Nemesis {

  /** An action and its time from the start of the run. */
  private record Step(Duration at, Runnable what) {}

  private final Scene scene;
  private final List<Harm> harms = new ArrayList<>();
  private final PriorityQueue<Step> steps = new PriorityQueue<>(Comparator.comparing(Step::at));
  private long begunNanos;

  public Nemesis(List<PlannedFault> schedule, Scene scene) {
    this.scene = scene;
    for (PlannedFault plan : schedule) {
      Harm harm = Harm.of(plan, scene);
      harms.add(harm);
      steps.add(new Step(plan.begins(), () -> begin(harm, plan.lasts())));
    }
  }

  private void begin(Harm harm, Duration lasts) {
    Duration now = Duration.ofNanos(scene.ticker().nanos() - begunNanos);
    steps.add(new Step(now.plus(lasts), () -> tried(harm, harm::end)));
    tried(harm, harm::begin);
  }

  /** Runs the schedule; blocks until all is healed. */
  public void run() {
    begunNanos = scene.ticker().nanos();
    try {
      for (Step step = steps.poll(); step != null; step = steps.poll()) {
        long left = begunNanos + step.at().toNanos() - scene.ticker().nanos();
        if (left > 0) {
          Patience.pass(Duration.ofNanos(left), scene.ticker());
        }
        step.what().run();
      }
    } finally {
      harms.forEach(Harm::heal);
      scene.regions().healAll();
    }
  }

  /** Marks a fault as not fired if it throws, so that the other faults continue. */
  private static void tried(Harm harm, Runnable what) {
    try {
      what.run();
    } catch (WeirException e) {
      harm.saw("all went as planned", false, e.getMessage());
    }
  }

  /** Returns the faults in schedule order. */
  public List<Harm> harms() {
    return List.copyOf(harms);
  }
}
