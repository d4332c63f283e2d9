package dev.weir.chaos.sim.zoo;

import dev.weir.chaos.checker.evidence.InvariantBreach;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.sim.SimPlan;
import dev.weir.chaos.sim.SimResult;
import dev.weir.chaos.sim.Simulation;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/**
 * Runs a seed inside a mutant's class loader and returns only JDK types. The first string says why
 * the run is invalid, or is empty. Pairs of violated invariant and description follow.
 */
public final class IsolatedRun implements BiFunction<Long, Duration, List<String>> {

  /** Reported in place of an invariant if the simulation throws. */
  static final String CRASH = "crash";

  @Override
  public List<String> apply(Long seed, Duration length) {
    BuggyMethods.forget();
    SimPlan plan = SimPlan.draw(seed, length, Fault.simulated());
    List<String> came = new ArrayList<>();
    try {
      SimResult result = Simulation.run(plan);
      came.add(result.invalid().orElse(""));
      for (InvariantBreach breach : result.breaches()) {
        came.add(breach.invariant());
        came.add(breach.description());
      }
    } catch (RuntimeException | AssertionError | StackOverflowError e) {
      came.add("");
      came.add(CRASH);
      came.add(e.toString());
    }
    return came;
  }
}
