package dev.weir.chaos.sim.zoo;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.weir.chaos.sim.zoo.DetectingSeeds.Row;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Each planted bug violates an expected invariant at its recorded seed, and that seed passes
 * without the bug.
 *
 * <p>{@code -Dweir.zoo.search=1000} searches that many seeds per bug and rewrites the table. {@code
 * -Dweir.zoo.bugs=NAME,NAME} selects bugs; {@code hidden} selects the undetected ones.
 */
@Tag("long")
class BugZooTest {

  private static final int SEARCHED = Integer.getInteger("weir.zoo.search", 0);
  private static final Duration LENGTH = Duration.ofSeconds(Long.getLong("weir.zoo.seconds", 120));
  private static final String BUGS = System.getProperty("weir.zoo.bugs", "");
  private static final String HIDDEN = "hidden";
  private static final int THREADS = Integer.getInteger("weir.zoo.threads", 2);

  /** Bugs that fewer than 1 % of the seeds detect. */
  private static final Set<String> RARE =
      Set.of(
          "forwarded-again",
          "forwarded-waits-elsewhere",
          "future-accepted", // Clients ignore wrong clocks, so few timestamps get that far ahead.
          "overtaken-answer-forgets",
          "token-drawn-at-start");

  /**
   * A new search tries at least {@code CHANCES} seeds, and {@code AGAIN} times the recorded number.
   */
  private static final int CHANCES = 10;

  private static final int AGAIN = 5;

  private record Tried(long seed, Duration length) {}

  @Test
  void bugs_areNoticed() throws Exception {
    // Each mutant restores the log level that it found, so set it before any starts.
    ((Logger) LoggerFactory.getLogger("dev.weir")).setLevel(Level.ERROR);
    DetectingSeeds table = DetectingSeeds.read();
    if (SEARCHED > 0) {
      table = searched(table);
      table.write(Path.of(System.getProperty("weir.home", "..")));
    }
    System.out.print(table.text());
    assertThat(table.rows().keySet())
        .as("bugs in the table; add new ones with -Dweir.zoo.search=1000")
        .containsExactlyInAnyOrderElementsOf(BugZoo.all().stream().map(PlantedBug::name).toList());
    List<Row> noticed =
        table.rows().values().stream().filter(row -> row.seed().isPresent()).toList();
    assertThat(table.rows().values().stream().filter(row -> row.seed().isEmpty()).map(Row::bug))
        .as("detected by no seed")
        .isSubsetOf(RARE);
    if (SEARCHED == 0) {
      // AssertJ would consume a stream on one thread.
      assertThat(noticed.parallelStream().filter(row -> !isNoticed(row)).map(Row::bug).toList())
          .as("undetected at their recorded seeds")
          .isSubsetOf(RARE);
      assertSoundWithout(noticed);
    }
  }

  /**
   * A production change can alter a seed's run. One of the following seeds must then detect the
   * bug.
   */
  private static boolean isNoticed(Row row) {
    PlantedBug bug = BugZoo.named(row.bug());
    MutantRunner runner = MutantRunner.with(bug);
    long first = row.seed().orElseThrow();
    long chances = RARE.contains(row.bug()) ? CHANCES : Math.max(CHANCES, AGAIN * row.tried());
    for (long seed = first; seed < first + chances; seed++) {
      MutantRunner.SeedResult seen = runner.run(seed, row.length());
      if (seen.breaksOneOf(bug.expected())) {
        System.out.printf(
            "%s: seed %d breaks %s; recorded: %d%n", bug.name(), seed, seen.broken(), first);
        return true;
      }
    }
    return false;
  }

  private static void assertSoundWithout(List<Row> noticed) {
    assertThat(
            noticed.stream()
                .map(row -> new Tried(row.seed().orElseThrow(), row.length()))
                .distinct()
                .parallel()
                .map(tried -> MutantRunner.sound().run(tried.seed, tried.length))
                .filter(seen -> !seen.broken().isEmpty())
                .toList())
        .as("seeds that fail without a planted bug")
        .isEmpty();
  }

  private static DetectingSeeds searched(DetectingSeeds before) throws InterruptedException {
    ConcurrentLinkedQueue<PlantedBug> left = new ConcurrentLinkedQueue<>();
    List<Row> rows = new ArrayList<>();
    for (PlantedBug bug : BugZoo.all()) {
      Optional<Row> known = before.of(bug);
      boolean hidden = known.flatMap(Row::seed).isEmpty();
      if (BUGS.isEmpty() || isNamed(bug) || (BUGS.equals(HIDDEN) && hidden)) {
        left.add(bug);
      } else {
        known.ifPresent(rows::add);
      }
    }
    List<Thread> threads =
        IntStream.range(0, THREADS)
            .mapToObj(i -> Thread.ofPlatform().start(() -> search(left, rows)))
            .toList();
    for (Thread thread : threads) {
      thread.join();
    }
    return DetectingSeeds.of(rows);
  }

  private static boolean isNamed(PlantedBug bug) {
    return List.of(BUGS.split(",")).contains(bug.name());
  }

  private static void search(ConcurrentLinkedQueue<PlantedBug> left, List<Row> rows) {
    for (PlantedBug bug = left.poll(); bug != null; bug = left.poll()) {
      Row row = search(bug);
      synchronized (rows) {
        rows.add(row);
      }
    }
  }

  private static Row search(PlantedBug bug) {
    MutantRunner runner = MutantRunner.with(bug);
    Set<String> others = new TreeSet<>();
    for (long seed = 1; seed <= SEARCHED; seed++) {
      MutantRunner.SeedResult seen = runner.run(seed, LENGTH);
      if (seen.breaksOneOf(bug.expected())) {
        System.out.printf("%s: seed %d breaks %s%n", bug.name(), seed, seen.broken());
        return new Row(bug.name(), Optional.of(seed), LENGTH, seen.broken(), seed);
      }
      others.addAll(seen.broken());
    }
    System.out.printf("%s: not noticed; broken instead: %s%n", bug.name(), others);
    return new Row(bug.name(), Optional.empty(), LENGTH, List.of(), SEARCHED);
  }
}
