package dev.weir.chaos.demo;

import dev.weir.chaos.cluster.RegionPlan;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntToLongFunction;

/** Tracks which regions serve one region's clients, in steps of 10 %, and reports changes. */
final class ServingRegions {

  private static final int MIN_ANSWERS = 10;
  private static final int TENTHS = 10;

  private final List<RegionPlan> regions;
  private Map<String, Integer> last = new HashMap<>();

  /** Assumes at first that the home region serves all requests. */
  ServingRegions(RegionPlan home, List<RegionPlan> regions) {
    this.regions = regions;
    last.put(home.region().name(), TENTHS);
  }

  /**
   * Describes the change since the last call; empty if there is none, or too few answers.
   *
   * @param answers the number of answers since the last call, by region number
   */
  Optional<String> update(IntToLongFunction answers) {
    long all = 0;
    for (RegionPlan region : regions) {
      all += answers.applyAsLong(region.number());
    }
    if (all < MIN_ANSWERS) {
      return Optional.empty();
    }
    Map<String, Integer> now = new HashMap<>();
    List<String> shares = new ArrayList<>();
    for (RegionPlan region : regions) {
      int tenths = (int) Math.round(TENTHS * answers.applyAsLong(region.number()) / (double) all);
      if (tenths > 0) {
        now.put(region.region().name(), tenths);
        shares.add("%s %d %%".formatted(region.region(), tenths * 100 / TENTHS));
      }
    }
    if (now.equals(last)) {
      return Optional.empty();
    }
    last = now;
    return Optional.of("is answered by " + String.join(", ", shares));
  }
}
