package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.AdminPort;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.Patience;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.nemesis.Debugger;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Faults inside a node's JVM, injected through the debugger. */
final class Insides {

  /** Name fragments of the timer threads of the node, the driver and the JVM. */
  static final List<String> TIMERS = List.of("weir-flights", "timer", "delay");

  private Insides() {}

  private static Debugger attach(Scene scene) {
    return Debugger.attach(scene.debuggable().listen().host(), ClusterTuning.DEBUGGER_PORT);
  }

  /** F19, F29: suspends some threads of a node. */
  static final class Threads extends Harm {

    /**
     * A blocked node must report not ready within a second; the rest allows for a slow admin port.
     */
    private static final Duration NOTICED = Duration.ofSeconds(2);

    private final NodePlan victim;
    private final List<String> names;
    private @Nullable Debugger debugger;

    /**
     * Creates the fault.
     *
     * @param names lower-case fragments of thread names
     */
    Threads(Scene scene, PlannedFault plan, List<String> names) {
      super(scene, plan);
      this.victim = scene.debuggable();
      this.names = names;
    }

    @Override
    void inject() {
      debugger = attach(scene);
      List<String> stopped =
          debugger.stop(name -> names.stream().anyMatch(name.toLowerCase(Locale.ROOT)::contains));
      saw("stop threads of " + victim.id(), !stopped.isEmpty(), stopped.toString());
      if (fault() == Fault.BLOCKED_THREADS
          && !Patience.holdsWithin(
              NOTICED, () -> !AdminPort.PLAIN.isReady(victim.admin()), scene.ticker())) {
        broke("F29", victim.id() + " calls itself ready, and serves nobody");
      }
    }

    @Override
    void heal() {
      if (debugger != null) {
        debugger.close();
        debugger = null;
      }
    }
  }

  /** F30: fills 90 % of a node's heap. */
  static final class FullMemory extends Harm {

    private static final double SHARE = 0.9;
    private static final double MEGABYTE = 1 << 20;

    private final NodePlan victim;
    private @Nullable Debugger debugger;

    FullMemory(Scene scene, PlannedFault plan) {
      super(scene, plan);
      this.victim = scene.debuggable();
    }

    @Override
    void inject() {
      scene.cluster().collectGarbage(victim.id());
      NodeMetrics metrics = NodeMetrics.of(victim);
      double most = metrics.sum("jvm_memory_max_bytes{area=\"heap\"");
      double lives = metrics.sum("jvm_memory_used_bytes{area=\"heap\"");
      long free = (long) (SHARE * most - lives);
      debugger = attach(scene);
      long took = debugger.take(free);
      saw(
          "fill the heap of " + victim.id(),
          took >= free && free > 0,
          "%.0f of %.0f MB, beside %.0f that live"
              .formatted(took / MEGABYTE, most / MEGABYTE, lives / MEGABYTE));
    }

    @Override
    void look() {
      if (!scene.cluster().isRunning(victim.id())) {
        broke("F30", victim.id() + " has died of it");
      }
    }

    @Override
    void heal() {
      if (debugger != null) {
        debugger.close();
        debugger = null;
      }
    }
  }
}
