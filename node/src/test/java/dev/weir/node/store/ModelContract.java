package dev.weir.node.store;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.ThreadLocalRandom;
import org.junit.jupiter.api.Test;

/** Compares random writes with a simple reference model. */
public interface ModelContract {

  /** Sets the seed, to reproduce a failure. */
  String SEED_PROPERTY = "weir.test.seed";

  StoreFixture subject();

  /** The number of writes; slow stores use fewer. */
  default int modelWrites() {
    return 2_000;
  }

  @Test
  default void randomWrites_lookLikeTheModel() {
    long seed = Long.getLong(SEED_PROPERTY, ThreadLocalRandom.current().nextLong());
    System.out.println("randomWrites_lookLikeTheModel: -D" + SEED_PROPERTY + "=" + seed);
    int compared = new RandomWrites(subject(), seed, false).run(modelWrites());
    assertThat(compared).as("comparisons, seed %d", seed).isPositive();
  }
}
