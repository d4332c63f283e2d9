package dev.weir.chaos.sim.zoo;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.slf4j.LoggerFactory;

/**
 * Each planted bug violates an expected invariant at some seed, and that seed passes without the
 * bug. A production change can alter a seed's run, so the test searches when the recorded seed
 * misses.
 *
 * <p>{@code -Dweir.zoo.bugs=NAME,NAME} selects bugs, {@code -Dweir.zoo.search=N} sets the bound of
 * each search, and {@code -Dweir.zoo.write} records the seeds that were found.
 */
@Tag("long")
class BugZooTest {

  private static final Duration LENGTH = Duration.ofMinutes(2);

  /** The bound of a search. It misses a bug that 1 % of the seeds detect once in 150 searches. */
  private static final int MAX_SEEDS = 500;

  /** The bound for a rare bug, whose full search would take up to half an hour. */
  private static final int MAX_SEEDS_IF_RARE = 10;

  /** Bugs that fewer than 1 % of the seeds detect. They may stay undetected. */
  private static final Set<String> RARE =
      Set.of(
          "forwarded-again",
          "forwarded-waits-elsewhere",
          "future-accepted", // Clients ignore wrong clocks, so few timestamps get that far ahead.
          "overtaken-answer-forgets",
          "repair-too-early",
          "token-drawn-at-start");

  @Test
  void bugs_areNoticed() throws IOException {
    // Each mutant restores the log level that it found, so set it before any starts.
    ((Logger) LoggerFactory.getLogger("dev.weir")).setLevel(Level.ERROR);
    DetectingSeeds recorded = DetectingSeeds.read();
    List<PlantedBug> bugs = selected();
    Map<String, Long> found = new ConcurrentHashMap<>();
    bugs.parallelStream()
        .forEach(bug -> search(bug, recorded).ifPresent(seed -> found.put(bug.name(), seed)));

    assertThat(bugs.stream().map(PlantedBug::name).filter(bug -> !found.containsKey(bug)))
        .as("bugs that no seed detects")
        .isSubsetOf(RARE);
    assertSoundWithoutBugs(found.values());
    if (System.getProperty("weir.zoo.write") != null) {
      Map<String, Long> seeds = new HashMap<>(recorded.byBug());
      seeds.putAll(found);
      seeds.keySet().retainAll(BugZoo.all().stream().map(PlantedBug::name).toList());
      new DetectingSeeds(seeds).write(Path.of(System.getProperty("weir.home", "..")));
    }
  }

  private static List<PlantedBug> selected() {
    String names = System.getProperty("weir.zoo.bugs", "");
    return names.isEmpty() ? BugZoo.all() : Stream.of(names.split(",")).map(BugZoo::named).toList();
  }

  private static OptionalLong search(PlantedBug bug, DetectingSeeds recorded) {
    int last =
        Integer.getInteger(
            "weir.zoo.search", RARE.contains(bug.name()) ? MAX_SEEDS_IF_RARE : MAX_SEEDS);
    MutantRunner runner = MutantRunner.with(bug);
    OptionalLong found =
        recorded.find(bug.name(), last, seed -> detects(bug, runner.run(seed, LENGTH)));
    if (found.isEmpty()) {
      System.out.printf("%s: not detected by the seeds 1 to %d%n", bug.name(), last);
    }
    return found;
  }

  private static boolean detects(PlantedBug bug, MutantRunner.SeedResult run) {
    if (!run.broken().isEmpty()) {
      System.out.printf("%s: seed %d breaks %s%n", bug.name(), run.seed(), run.broken());
    }
    return run.breaksOneOf(bug.expected());
  }

  private static void assertSoundWithoutBugs(Collection<Long> seeds) {
    // AssertJ would consume a stream on one thread.
    List<MutantRunner.SeedResult> failed =
        Set.copyOf(seeds).parallelStream()
            .map(seed -> MutantRunner.sound().run(seed, LENGTH))
            .filter(run -> !run.broken().isEmpty())
            .toList();
    assertThat(failed).as("seeds that fail without a planted bug").isEmpty();
  }
}
