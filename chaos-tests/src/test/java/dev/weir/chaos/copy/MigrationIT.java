package dev.weir.chaos.copy;

import static dev.weir.chaos.copy.Migration.Fault.NODE_KILLED;
import static dev.weir.chaos.copy.Migration.Fault.SOURCE_KILLED;
import static dev.weir.chaos.copy.Migration.Fault.TARGET_FROZEN;
import static dev.weir.chaos.copy.Migration.Fault.TARGET_KILLED;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.node.embedded.DatabaseTuning;
import java.nio.file.Path;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Moves two tables between two databases with the commands of {@code weir copy}, while an
 * application uses them and processes die. At the end the rows, write times and TTLs are equal, and
 * no call has failed because of the target.
 *
 * <p>{@code -Dweir.copy.seed=N} repeats the order and the points of the faults. {@code
 * -Dweir.copy.rows=10000000} sets the size of the test with all kills.
 */
@Tag("long")
class MigrationIT {

  /** From this size on, the optimising compiler pays, and a further comparison takes minutes. */
  private static final long LARGE = 1_000_000;

  private final long seed = Long.getLong("weir.copy.seed", System.nanoTime());
  private final SplittableRandom random = new SplittableRandom(seed);
  private final long begun = System.nanoTime();
  private long phaseBegun = begun;

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  void killedNodeAndFrozenTarget_leaveEqualRows() {
    migrate(
        tiny(),
        new ChatHistory(200, 2_000),
        (migration, load) -> {
          phase("copy", () -> migration.copy(load, List.of(NODE_KILLED, TARGET_FROZEN)));
          phase("compare", () -> migration.compare(load, List.of()));
          phase("find planted differences", migration::findPlantedDifferences);
          phase("turn and turn back", () -> migration.turn(load, TARGET_FROZEN));
        });
  }

  @Test
  @Tag("longest")
  void killedNodesAndDatabases_leaveEqualRows() {
    long rows = Long.getLong("weir.copy.rows", 200_000);
    var faults = List.of(NODE_KILLED, SOURCE_KILLED, TARGET_KILLED, TARGET_FROZEN);
    migrate(
        rows < LARGE ? small() : large(),
        new ChatHistory(rows / ChatHistory.MESSAGES, 200_000),
        (migration, load) -> {
          phase("copy", () -> migration.copy(load, faults));
          phase("compare until a node dies", () -> migration.compareWithGap(load));
          migration.plant();
          phase("compare", () -> migration.compare(load, List.of(SOURCE_KILLED, TARGET_KILLED)));
          for (int round = 0; rows < LARGE && round < 3; round++) {
            phase("find planted differences", migration::findPlantedDifferences);
          }
          phase("turn and turn back", () -> migration.turn(load, TARGET_KILLED));
        });
  }

  /** The application has left the source, which still holds its old rows and tombstones. */
  @Test
  @Tag("longest")
  void copyInTheOtherDirection_keepsTheOldSourceCurrent() {
    ChatHistory history = new ChatHistory(200, 2_000);
    try (TwoDatabases databases = start(tiny(), history)) {
      Migration forth = fillAndPlan(databases, history);
      checkAfter(
          forth,
          new ApplicationLoad(databases.application(), history, random.split()),
          load -> {
            phase("copy", () -> forth.copy(load, List.of()));
            phase("compare", () -> forth.compare(load, List.of()));
          });

      CqlSession moved = databases.serveTarget();
      Migration back = forth.reverse(directory);
      checkAfter(
          back,
          new ApplicationLoad(moved, history, random.split()),
          load -> {
            phase("copy back", back::awaitHistory);
            phase("compare", () -> back.compare(load, List.of()));
          });
    }
  }

  private void migrate(
      ClusterTuning tuning, ChatHistory history, BiConsumer<Migration, ApplicationLoad> underLoad) {
    try (TwoDatabases databases = start(tuning, history)) {
      Migration migration = fillAndPlan(databases, history);
      checkAfter(
          migration,
          new ApplicationLoad(databases.application(), history, random.split()),
          load -> underLoad.accept(migration, load));
    }
  }

  private TwoDatabases start(ClusterTuning tuning, ChatHistory history) {
    System.out.printf("seed %d, %s, logs in %s%n", seed, history, directory);
    TwoDatabases databases = new TwoDatabases(tuning, directory);
    endPhase("start");
    return databases;
  }

  private Migration fillAndPlan(TwoDatabases databases, ChatHistory history) {
    Migration migration = new Migration(databases, history, random.split());
    phase("fill the source", migration::fill);
    phase("plan", () -> migration.plan(directory));
    return migration;
  }

  /** Runs the steps, ends the load, and checks its calls and all rows. */
  private void checkAfter(
      Migration migration, ApplicationLoad load, Consumer<ApplicationLoad> steps) {
    try (load) {
      steps.accept(load);
    }
    System.out.println(load.summary());
    assertThat(load.failures()).as("calls that failed or got wrong rows").isEmpty();
    phase("finish and check all rows", migration::finishAndCheckRows);
  }

  private void phase(String name, Runnable steps) {
    steps.run();
    endPhase(name);
  }

  private void endPhase(String name) {
    long now = System.nanoTime();
    System.out.printf(
        "== %s: %.0f s (%.0f s in all)%n", name, (now - phaseBegun) / 1e9, (now - begun) / 1e9);
    phaseBegun = now;
  }

  private static ClusterTuning tiny() {
    DatabaseTuning database =
        patient(DatabaseTuning.DEFAULT.disposable(384))
            .withYaml("tombstone_failure_threshold", "1000");
    return new ClusterTuning(database, ClusterTuning.SMALL.nodeJvm());
  }

  private static ClusterTuning small() {
    return new ClusterTuning(patient(DatabaseTuning.DEFAULT), ClusterTuning.SMALL.nodeJvm());
  }

  /** Large memtables spare most of the compactions. */
  private static ClusterTuning large() {
    DatabaseTuning database =
        patient(DatabaseTuning.DEFAULT.forBenchmarks(3_072))
            .withYaml("memtable_allocation_type", "offheap_objects")
            .withYaml("memtable_heap_space", "768MiB")
            .withYaml("memtable_offheap_space", "768MiB")
            .withYaml("commitlog_segment_size", "32MiB")
            .withYaml("commitlog_total_space", "1024MiB");
    return new ClusterTuning(database, ClusterTuning.FAST.nodeJvm());
  }

  /** Five processes share the machine, so a restart of the target must not time the source out. */
  private static DatabaseTuning patient(DatabaseTuning tuning) {
    return tuning
        .withYaml("read_request_timeout", "9s")
        .withYaml("write_request_timeout", "9s")
        .withYaml("counter_write_request_timeout", "9s")
        .withYaml("cas_contention_timeout", "9s");
  }
}
