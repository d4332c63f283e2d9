package dev.weir.chaos.sim.zoo;

import dev.weir.chaos.mutation.MutantLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Runs seeds against Weir with or without a planted bug. Not thread-safe. */
final class MutantRunner {

  /**
   * The result of one seed.
   *
   * @param invalid why the run proves nothing; empty if it is valid
   * @param broken the distinct violated invariants
   * @param description the description of the first violation
   */
  record SeedResult(
      long seed, Duration length, String invalid, List<String> broken, String description) {

    boolean breaksOneOf(List<String> invariants) {
      return broken.stream().anyMatch(invariants::contains);
    }
  }

  private final BiFunction<Long, Duration, List<String>> runs;

  private MutantRunner(BiFunction<Long, Duration, List<String>> runs) {
    this.runs = runs;
  }

  /** Runs the unmodified code. */
  static MutantRunner sound() {
    return new MutantRunner(new IsolatedRun());
  }

  /**
   * Runs the code with the bug planted.
   *
   * @throws IllegalStateException if a mutation does not match the code
   */
  @SuppressWarnings("unchecked") // The same class, loaded by another loader.
  static MutantRunner with(PlantedBug bug) {
    try {
      MutantLoader loader = new MutantLoader(MutantRunner.class.getClassLoader(), bug.mutations());
      loader.mutate();
      return new MutantRunner(
          (BiFunction<Long, Duration, List<String>>)
              loader.loadClass(IsolatedRun.class.getName()).getConstructor().newInstance());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("cannot plant " + bug.name(), e);
    }
  }

  SeedResult run(long seed, Duration length) {
    List<String> came = runs.apply(seed, length);
    List<String> broken = new ArrayList<>();
    for (int i = 1; i < came.size(); i += 2) {
      if (!broken.contains(came.get(i))) {
        broken.add(came.get(i));
      }
    }
    return new SeedResult(
        seed, length, came.getFirst(), broken, came.size() > 2 ? came.get(2) : "");
  }
}
