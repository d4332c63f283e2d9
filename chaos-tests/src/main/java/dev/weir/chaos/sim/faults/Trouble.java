package dev.weir.chaos.sim.faults;

import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.sim.cluster.SimNode;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.chaos.sim.kernel.Agenda;
import dev.weir.chaos.sim.kernel.Chance;
import dev.weir.chaos.workload.Crowd;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/**
 * A simulated fault, started once and healed once. It has <i>fired</i> if it had an observable
 * effect.
 */
public abstract class Trouble {

  final Stage stage;

  final Agenda agenda;

  /** A private stream, so that other faults do not change this fault's draws. */
  final SplittableRandom random;

  final long lastsNanos;

  private final Set<Integer> touched = new TreeSet<>();
  private boolean active;

  Trouble(Stage stage, PlannedFault plan) {
    this.stage = stage;
    this.agenda = stage.agenda();
    this.random = new SplittableRandom(plan.seed());
    this.lastsNanos = plan.lasts().toNanos();
  }

  public static Trouble of(PlannedFault plan, Stage stage, Crowd crowd) {
    return switch (plan.fault()) {
      case NODE_KILLED -> new Kills.One(stage, plan);
      case OWNER_KILLED -> new Kills.Owner(stage, plan, crowd);
      case COORDINATOR_KILLED -> new Kills.Coordinator(stage, plan);
      case REGION_RESTARTED -> new Kills.Region(stage, plan);
      case ALL_RESTARTED -> new Kills.Everything(stage, plan);
      case NODE_FROZEN -> new Pauses.Long(stage, plan);
      case PAUSES -> new Pauses.Short(stage, plan);
      case TIMERS -> new Pauses.Timers(stage, plan);
      case MIXED_VERSIONS -> new MixedVersions(stage, plan);
      case PARTITION -> new Cuts.Halves(stage, plan);
      case MERGE -> new Cuts.Merge(stage, plan);
      case ONE_WAY_PARTITION -> new Cuts.OneWay(stage, plan);
      case REGIONS_CUT -> new Cuts.Regions(stage, plan);
      case CLOGGED -> new Cuts.Clogged(stage, plan);
      case LOSS -> new Weather.Loss(stage, plan);
      case DISORDER -> new Weather.Disorder(stage, plan);
      case CLOCKS -> new Clocks(stage, plan, crowd);
      case SLOW_DATABASE -> new Sickness.Slow(stage, plan);
      case DATABASE_ERRORS -> new Sickness.Errors(stage, plan);
      case REGION_LOST -> new Sickness.Lost(stage, plan);
      case STALE_ROWS -> new Sickness.Late(stage, plan);
      case ANSWER_LOST -> new Sickness.Unheard(stage, plan);
      case LOST_CLIENT -> new Rush.LostClient(stage, plan, crowd);
      case STORM -> new Rush.Storm(stage, plan, crowd);
      case OVERLOAD -> new Rush.Overload(stage, plan, crowd);
      case ALL_SLOW -> new AllSlow(stage, plan, crowd);
      case NODE_CUT_OFF -> new Cuts.Database(stage, plan);
      case ONE_CLOCK -> new OneClock(stage, plan);
      case ROLLING_RESTART,
          NARROW_LINK,
          BAD_DISK,
          BLOCKED_THREADS,
          FULL_MEMORY,
          BROKEN_FRAMES,
          WRONG_LENGTHS,
          SLOW_PEERS,
          MANY_CONNECTIONS,
          BAD_CERTIFICATES,
          BAD_TOKENS ->
          throw new IllegalArgumentException(plan.fault() + " needs real processes");
    };
  }

  public final void begin() {
    active = true;
    start();
  }

  /** Ends the fault if it is active. Recovery may take longer. */
  public final void heal() {
    if (active) {
      active = false;
      stop();
    }
  }

  final boolean isActive() {
    return active;
  }

  abstract void start();

  abstract void stop();

  /** The number of observable effects. */
  public abstract long fired();

  /** The regions whose callers may be affected: all regions, unless the fault is confined. */
  public final Set<Integer> touched() {
    if (isConfined()) {
      return Set.copyOf(touched);
    }
    Set<Integer> all = new TreeSet<>();
    for (int region = 0; region < stage.plan().regions(); region++) {
      all.add(region);
    }
    return all;
  }

  /** Whether the fault affects only the regions passed to {@link #touch}. */
  boolean isConfined() {
    return false;
  }

  final void touch(int region) {
    touched.add(region);
  }

  /** The channel that the fault floods with reads, if any. */
  public Optional<ChannelId> hotChannel() {
    return Optional.empty();
  }

  /** Whether the fault is too severe for the promise of automatic recovery. */
  public boolean isBeyondPromise() {
    return false;
  }

  /** Schedules a task that runs only if the fault is still active. */
  final void later(long delayNanos, Runnable task) {
    agenda.after(
        delayNanos,
        () -> {
          if (active) {
            task.run();
          }
        });
  }

  final long between(long leastMillis, long mostMillis) {
    return Chance.skewed(random, leastMillis, mostMillis) * 1_000_000;
  }

  final <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }

  final int anyRegion() {
    int region = random.nextInt(stage.plan().regions());
    touch(region);
    return region;
  }

  /** Picks a region with at least this many nodes, or any region if there is none. */
  final int regionOf(int nodes) {
    int first = anyRegion();
    for (int i = 0; i < stage.plan().regions(); i++) {
      int region = (first + i) % stage.plan().regions();
      if (stage.plan().nodes().get(region) >= nodes) {
        touch(region);
        return region;
      }
    }
    return first;
  }

  final void restart(SimNode node) {
    if (!node.host().isUp()) {
      node.start();
    }
  }
}
