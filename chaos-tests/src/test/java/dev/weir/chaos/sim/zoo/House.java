package dev.weir.chaos.sim.zoo;

import dev.weir.chaos.mutation.MutantLoader;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;

/** Runs seeds against Weir with or without a planted bug. Not thread-safe. */
final class House {

  /**
   * The result of one seed.
   *
   * @param invalid why the run proves nothing; empty if it is valid
   * @param broken the distinct violated invariants
   * @param told the description of the first violation
   */
  record Seen(long seed, Duration length, String invalid, List<String> broken, String told) {

    boolean breaksOneOf(List<String> invariants) {
      return broken.stream().anyMatch(invariants::contains);
    }
  }

  private final BiFunction<Long, Duration, List<String>> runs;

  private House(BiFunction<Long, Duration, List<String>> runs) {
    this.runs = runs;
  }

  /** Runs the unmodified code. */
  static House sound() {
    return new House(new CagedRun());
  }

  /**
   * Runs the code with the bug planted.
   *
   * @throws IllegalStateException if a mutation does not match the code
   */
  @SuppressWarnings("unchecked") // The same class, loaded by another loader.
  static House with(Bug bug) {
    try {
      MutantLoader loader = new MutantLoader(House.class.getClassLoader(), bug.mutations());
      loader.operate();
      return new House(
          (BiFunction<Long, Duration, List<String>>)
              loader.loadClass(CagedRun.class.getName()).getConstructor().newInstance());
    } catch (ReflectiveOperationException e) {
      throw new IllegalStateException("no house for " + bug.name(), e);
    }
  }

  Seen run(long seed, Duration length) {
    List<String> came = runs.apply(seed, length);
    List<String> broken = new ArrayList<>();
    for (int i = 1; i < came.size(); i += 2) {
      if (!broken.contains(came.get(i))) {
        broken.add(came.get(i));
      }
    }
    return new Seen(seed, length, came.getFirst(), broken, came.size() > 2 ? came.get(2) : "");
  }
}
