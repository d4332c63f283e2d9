package dev.weir.chaos.sim.probe;

import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Period;
import dev.weir.chaos.sim.cluster.Stage;
import dev.weir.chaos.sim.kernel.Host;
import java.util.concurrent.TimeUnit;

/**
 * Purges old tombstones periodically. The grace period is one minute instead of days, which still
 * outlasts every write.
 */
final class Purges extends Probe {

  private static final long GRACE_MICROS = TimeUnit.SECONDS.toMicros(60);

  private final Host clock;

  Purges(Stage stage) {
    super(stage, "purges");
    this.clock = stage.machine(region);
  }

  @Override
  void start(Period quiet) {
    later(2_000, 10_000, this::purge);
  }

  private void purge() {
    stage.database().purge(TimeUnit.MILLISECONDS.toMicros(millis(clock)) - GRACE_MICROS);
    later(2_000, 10_000, this::purge);
  }

  @Override
  void tell(Observations observations) {}
}
