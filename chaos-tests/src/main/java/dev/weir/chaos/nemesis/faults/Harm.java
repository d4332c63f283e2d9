package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.evidence.Breach;
import dev.weir.chaos.evidence.Evidence;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import org.jspecify.annotations.Nullable;

/**
 * A fault injected into real processes. It counts as fired only with evidence from the kernel, the
 * affected processes or their metrics.
 */
public abstract sealed class Harm
    permits BadLinks,
        Cuts.Between,
        Cuts.Regions,
        Insides.FullMemory,
        Insides.Threads,
        Intruders.Intruder,
        Intruders.Many,
        Intruders.Slow,
        Kills.All,
        Kills.Coordinator,
        Kills.One,
        Kills.Owner,
        Kills.Region,
        Kills.Rolling,
        Pauses.Long,
        Pauses.Short,
        Rush.LostClient,
        Rush.Overload,
        Rush.Storm,
        Sickness.BadDisk,
        Sickness.Errors,
        Sickness.Lost,
        Sickness.Slow,
        Sickness.Unheard,
        Speakers.Later,
        Strangers,
        WrongClock {

  private static final int MOST_TOLD = 5;

  final Scene scene;

  /** Separate for each fault, so that faults do not change each other's choices. */
  final SplittableRandom random;

  private final PlannedFault plan;
  private final List<Evidence> evidence = new ArrayList<>();
  private final List<Breach> breaches = new ArrayList<>();
  private @Nullable Pulse pulse;
  private long begunNanos;
  private long healedNanos;

  Harm(Scene scene, PlannedFault plan) {
    this.scene = scene;
    this.plan = plan;
    this.random = new SplittableRandom(plan.seed());
  }

  /** Creates the fault without injecting it. */
  public static Harm of(PlannedFault plan, Scene scene) {
    return switch (plan.fault()) {
      case NODE_KILLED -> new Kills.One(scene, plan);
      case OWNER_KILLED -> new Kills.Owner(scene, plan);
      case COORDINATOR_KILLED -> new Kills.Coordinator(scene, plan);
      case NODE_FROZEN -> new Pauses.Long(scene, plan);
      case PAUSES -> new Pauses.Short(scene, plan);
      case ROLLING_RESTART -> new Kills.Rolling(scene, plan);
      case REGION_RESTARTED -> new Kills.Region(scene, plan);
      case ALL_RESTARTED -> new Kills.All(scene, plan);
      case MIXED_VERSIONS -> new Speakers.Later(scene, plan);
      case PARTITION, ONE_WAY_PARTITION, MERGE -> new Cuts.Between(scene, plan);
      case REGIONS_CUT -> new Cuts.Regions(scene, plan);
      case LOSS, DISORDER, NARROW_LINK -> new BadLinks(scene, plan);
      case CLOCKS -> new WrongClock(scene, plan);
      case TIMERS -> new Insides.Threads(scene, plan, Insides.TIMERS);
      case BAD_DISK -> new Sickness.BadDisk(scene, plan);
      case SLOW_DATABASE -> new Sickness.Slow(scene, plan);
      case DATABASE_ERRORS -> new Sickness.Errors(scene, plan);
      case REGION_LOST -> new Sickness.Lost(scene, plan);
      case ANSWER_LOST -> new Sickness.Unheard(scene, plan);
      case LOST_CLIENT -> new Rush.LostClient(scene, plan);
      case STORM -> new Rush.Storm(scene, plan);
      case OVERLOAD -> new Rush.Overload(scene, plan);
      case BLOCKED_THREADS -> new Insides.Threads(scene, plan, List.of("weir-server"));
      case FULL_MEMORY -> new Insides.FullMemory(scene, plan);
      case BROKEN_FRAMES -> new Intruders.Broken(scene, plan);
      case WRONG_LENGTHS -> new Intruders.Lengths(scene, plan);
      case SLOW_PEERS -> new Intruders.Slow(scene, plan);
      case MANY_CONNECTIONS -> new Intruders.Many(scene, plan);
      case BAD_CERTIFICATES -> new Strangers(scene, plan);
      default -> throw new IllegalArgumentException(plan.fault() + " cannot be done yet");
    };
  }

  public final Fault fault() {
    return plan.fault();
  }

  /** Injects the fault and records the time. */
  final void begin() {
    begunNanos = scene.ticker().nanos();
    inject();
  }

  /** Verifies and heals the fault, and records the time. */
  final void end() {
    look();
    heal();
    healedNanos = scene.ticker().nanos();
  }

  /** Returns the period from injection to healing, or empty if the fault did not end normally. */
  public final Optional<Period> period() {
    return healedNanos == 0 ? Optional.empty() : Optional.of(new Period(begunNanos, healedNanos));
  }

  /** Injects the fault and blocks until it is in effect. */
  abstract void inject();

  /** Collects evidence of the fault just before it is healed. */
  void look() {}

  /**
   * Undoes the fault, even a partly injected one, and blocks until everything runs again.
   * Idempotent.
   */
  abstract void heal();

  /** Whether the fault is continuous rather than intermittent. */
  public boolean isSteady() {
    return true;
  }

  /** Runs the task repeatedly on a separate thread. */
  final void again(Duration pause, Runnable task) {
    pulse = new Pulse(pause, task);
  }

  /** Stops the repeated task and waits for its last run. */
  final void rest() {
    if (pulse != null) {
      pulse.close();
      pulse = null;
    }
  }

  /** Returns the channel that this fault makes hot, if any. */
  public Optional<ChannelId> hotChannel() {
    return Optional.empty();
  }

  final void saw(String what, boolean seen, String told) {
    evidence.add(new Evidence(what, seen, told));
  }

  public final List<Evidence> evidence() {
    return List.copyOf(evidence);
  }

  final synchronized void broke(String invariant, String told) {
    if (breaches.size() < MOST_TOLD) {
      breaches.add(new Breach(invariant, told));
    }
  }

  /** Returns the violations that the fault observed itself, outside the recorded history. */
  public final synchronized List<Breach> breaches() {
    return List.copyOf(breaches);
  }

  /** Whether there is evidence and every expected effect was observed. */
  public final boolean hasFired() {
    return !evidence.isEmpty() && evidence.stream().allMatch(Evidence::seen);
  }

  /** Picks a node that no other fault has killed. */
  final NodePlan anyRunning() {
    List<NodePlan> running =
        scene.nodes().stream().filter(node -> scene.cluster().isRunning(node.id())).toList();
    if (running.isEmpty()) {
      throw new WeirException(ErrorCode.UNAVAILABLE, "no node of eu runs");
    }
    return any(running);
  }

  final <T> T any(List<T> some) {
    return some.get(random.nextInt(some.size()));
  }
}
