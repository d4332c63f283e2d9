package dev.weir.chaos.sim;

import dev.weir.chaos.sim.cluster.Trait;
import dev.weir.chaos.sim.database.DatabaseShape;
import dev.weir.chaos.sim.kernel.Chance;
import dev.weir.chaos.sim.kernel.Network.Distances;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;

/** Draws the traits of a run and adapts its database and network to them. */
final class Traits {

  /** The fraction of seeds with traits. */
  private static final double SHARE = 0.6;

  private static final int MOST = 2;

  /** Small loads that combine with any trait. Each joins a sixth of the runs with traits. */
  private static final List<Trait> SMALL = List.of(Trait.LATE_APPENDS, Trait.RIVAL_IMPORTS);

  private Traits() {}

  /** Draws nothing, or one or two traits and possibly small loads. */
  static Set<Trait> draw(long seed) {
    SplittableRandom random = Chance.of(seed, "traits");
    Set<Trait> drawn = EnumSet.noneOf(Trait.class);
    if (random.nextDouble() < SHARE) {
      int count = Chance.within(random, 1, MOST);
      List<Trait> left = new ArrayList<>(List.of(Trait.values()));
      left.removeAll(SMALL);
      while (drawn.size() < count) {
        drawn.add(left.remove(random.nextInt(left.size())));
      }
      for (Trait small : SMALL) {
        if (random.nextInt(6) == 0) {
          drawn.add(small);
        }
      }
    }
    if (drawn.contains(Trait.PAGERS)) {
      // Paging readers need slow pages, so that one is always in progress.
      drawn.remove(Trait.FAST_DATABASE);
    }
    return drawn;
  }

  static DatabaseShape database(long seed, Set<Trait> traits, DatabaseShape usual) {
    SplittableRandom random = Chance.of(seed, "special database");
    if (traits.contains(Trait.FAST_DATABASE)) {
      return with(usual, Chance.skewed(random, 100_000, 300_000), 0);
    }
    if (traits.contains(Trait.PAGERS)) {
      return with(usual, Chance.skewed(random, 8_000_000, 15_000_000), usual.stragglers());
    }
    return usual;
  }

  private static DatabaseShape with(DatabaseShape usual, long serviceNanos, double stragglers) {
    return new DatabaseShape(
        usual.regions(),
        usual.replicas(),
        Duration.ofNanos(serviceNanos),
        usual.atOnce(),
        usual.backlog(),
        usual.readTimeout(),
        usual.writeTimeout(),
        usual.detection(),
        stragglers);
  }

  static Distances distances(long seed, Set<Trait> traits, Distances usual) {
    if (!traits.contains(Trait.FAST_DATABASE)) {
      return usual;
    }
    long near = Chance.skewed(Chance.of(seed, "special distances"), 15_000, 40_000);
    return new Distances(near, usual.farNanos(), usual.jitter(), 0);
  }
}
