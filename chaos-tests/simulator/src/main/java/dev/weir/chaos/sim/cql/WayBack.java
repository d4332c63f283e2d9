package dev.weir.chaos.sim.cql;

import dev.weir.chaos.sim.cql.ScriptedDatabase.Row;
import dev.weir.chaos.sim.kernel.SeededRandom;
import java.time.Duration;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * An outage of the first region that has ended before the run, and whose repair has not.
 *
 * @param repairTime how long the repair of a partition takes; empty if reads cannot repair
 * @param guardrail whether the database forbids the levels that need every region
 * @param expired whether the grace period has ended, so that those levels show deleted rows
 */
record WayBack(Optional<Duration> repairTime, boolean guardrail, boolean expired) {

  /** Most runs whose local levels can fail over begin on the way back. */
  static Optional<WayBack> draw(Plan plan) {
    RandomGenerator random = SeededRandom.of(plan.seed(), "cql way back");
    if (!plan.movesLocalLevels() || random.nextInt(4) == 0) {
      return Optional.empty();
    }
    boolean guardrail = random.nextInt(3) == 0;
    boolean expired = random.nextInt(4) == 0;
    Duration repairTime = Duration.ofMillis(SeededRandom.logUniform(random, 20, 3_000));
    boolean repairs = !guardrail && !expired && random.nextInt(4) > 0;
    return Optional.of(
        new WayBack(Optional.of(repairTime).filter(_ -> repairs), guardrail, expired));
  }

  /** The outage has written all rows. Hints have since delivered those of one keyspace. */
  static boolean lacksWrite(Row row) {
    return row.keyspace().equals("shop");
  }
}
