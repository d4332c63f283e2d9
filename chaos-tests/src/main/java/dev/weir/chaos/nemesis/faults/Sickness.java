package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.CqlPing;
import dev.weir.chaos.cluster.Patience;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.hostfaults.FailingDisk;
import dev.weir.chaos.nemesis.CqlError;
import dev.weir.chaos.nemesis.Guardian;
import dev.weir.chaos.nemesis.SlowMotion;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Faults of a region's database. */
final class Sickness {

  private Sickness() {}

  /** F21: throttles the database process. */
  static final class Slow extends Harm {

    private static final int PINGS = 10;

    /** Spreads the pings over the phases of the throttling cycle. */
    private static final Duration BETWEEN = Duration.ofMillis(37);

    private static final double LEAST_MILLIS = 10;

    private @Nullable Guardian guardian;
    private @Nullable SlowMotion motion;

    Slow(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      guardian = scene.guard(scene.cluster().databasePid(scene.eu()));
      motion =
          new SlowMotion(
              () -> scene.cluster().pauseDatabase(scene.eu()),
              () -> scene.cluster().resumeDatabase(scene.eu()));
    }

    @Override
    void look() {
      double millis = 0;
      for (int i = 0; i < PINGS; i++) {
        Patience.pass(BETWEEN, scene.ticker());
        long begun = scene.ticker().nanos();
        CqlPing.answers(scene.eu());
        millis += (scene.ticker().nanos() - begun) / 1e6 / PINGS;
      }
      saw("slow the database", millis > LEAST_MILLIS, "%.0f ms for OPTIONS".formatted(millis));
    }

    @Override
    void heal() {
      if (motion != null && guardian != null) {
        motion.close();
        guardian.close();
        motion = null;
      }
    }
  }

  /** F20: fails every disk sync, so the database stops serving until it is restarted. */
  static final class BadDisk extends Harm {

    private static final Duration NOTICED = Duration.ofSeconds(10);

    private @Nullable FailingDisk disk;

    BadDisk(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      FailingDisk failing =
          FailingDisk.of(scene.cluster().databasePid(scene.eu()), FailingDisk.Calls.SYNCS, 1);
      disk = failing;
      Patience.holdsWithin(NOTICED, () -> failing.failures() > 0, scene.ticker());
    }

    @Override
    void look() {
      long failures = disk == null ? 0 : disk.failures();
      saw("the disk fails", failures > 0, failures + " times");
    }

    @Override
    void heal() {
      if (disk != null) {
        disk.close();
        disk = null;
        scene.cluster().killDatabase(scene.eu());
      }
      scene.cluster().startDatabase(scene.eu());
    }
  }

  /** F22: answers some or all statements with errors. */
  static final class Errors extends Harm {

    private static final double FEW = 0.3;

    Errors(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      scene.database().spoil(random.nextBoolean() ? 1 : FEW);
    }

    @Override
    void look() {
      for (CqlError error : CqlError.values()) {
        long told = scene.database().told(error);
        saw("the database says " + error, told > 0, told + " times");
      }
    }

    @Override
    void heal() {
      scene.database().spoil(0);
    }
  }

  /** F23: kills the database, or repeatedly freezes it. */
  static final class Lost extends Harm {

    private static final Duration BETWEEN = Duration.ofSeconds(2);
    private static final Duration AWAY = Duration.ofSeconds(2);

    private final boolean flaps;
    private final AtomicInteger silences = new AtomicInteger();
    private @Nullable Guardian guardian;

    Lost(Scene scene, PlannedFault plan) {
      super(scene, plan);
      this.flaps = random.nextBoolean();
    }

    @Override
    void inject() {
      if (flaps) {
        guardian = scene.guard(scene.cluster().databasePid(scene.eu()));
        again(BETWEEN, this::flap);
      } else {
        scene.cluster().killDatabase(scene.eu());
      }
    }

    @Override
    public boolean isSteady() {
      return !flaps;
    }

    private void flap() {
      scene.cluster().pauseDatabase(scene.eu());
      Patience.pass(AWAY, scene.ticker());
      silences.addAndGet(CqlPing.answers(scene.eu()) ? 0 : 1);
      scene.cluster().resumeDatabase(scene.eu());
    }

    @Override
    void look() {
      if (flaps) {
        saw("the database flaps", silences.get() > 1, silences + " times it did not answer");
      } else {
        saw(
            "kill the database",
            !scene.cluster().isDatabaseRunning(scene.eu()) && !CqlPing.answers(scene.eu()),
            "it does not answer");
      }
    }

    @Override
    void heal() {
      rest();
      if (guardian != null) {
        scene.cluster().resumeDatabase(scene.eu());
        guardian.close();
        guardian = null;
      }
      scene.cluster().startDatabase(scene.eu());
    }
  }

  /** F25: drops responses to applied writes. */
  static final class Unheard extends Harm {

    private static final double SHARE = 0.2;

    private long before;

    Unheard(Scene scene, PlannedFault plan) {
      super(scene, plan);
    }

    @Override
    void inject() {
      before = scene.database().lost();
      scene.database().lose(SHARE);
    }

    @Override
    void look() {
      long lost = scene.database().lost() - before;
      saw("answers to writes are lost", lost > 0, lost + " writes were done, and nobody told");
    }

    @Override
    void heal() {
      scene.database().lose(0);
    }
  }
}
