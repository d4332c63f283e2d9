package dev.weir.chaos.sim;

import dev.weir.chaos.sim.kernel.Agenda;
import dev.weir.chaos.sim.kernel.Chance;
import dev.weir.chaos.workload.Pacing;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Paces sessions in synchronised bursts, so that a few thousand operations overlap as they would
 * under heavy load.
 */
final class Bursts implements Pacing {

  private static final long AT_ONCE_NANOS = 1_000;
  private static final long CLOSE_NANOS = 4_000_000;

  private final Agenda agenda;
  private final RandomGenerator random;
  private final LoadPlan plan;

  Bursts(Agenda agenda, RandomGenerator random, LoadPlan plan) {
    this.agenda = agenda;
    this.random = random;
    this.plan = plan;
  }

  @Override
  public void after(Duration delay, Runnable task) {
    long least = delay.toNanos();
    long wait;
    if (random.nextDouble() < plan.goesOn()) {
      wait = Chance.skewed(random, AT_ONCE_NANOS, CLOSE_NANOS);
    } else {
      long every = plan.every().toNanos();
      long gang = random.nextInt(plan.gangs());
      long offset = gang * every / plan.gangs();
      long sinceBeat = Math.floorMod(agenda.nanos() - offset, every);
      wait = every - sinceBeat + random.nextLong(CLOSE_NANOS);
    }
    agenda.after(Math.max(least, wait), task);
  }
}
