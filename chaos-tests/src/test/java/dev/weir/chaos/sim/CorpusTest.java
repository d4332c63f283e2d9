package dev.weir.chaos.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.fault.Fault;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.parallel.Execution;
import org.junit.jupiter.api.parallel.ExecutionMode;

/** Regression seeds: each one has exposed a bug. */
@Tag("long")
@Tag("core")
class CorpusTest {

  /**
   * A regression seed.
   *
   * @param version the plan version in which it failed; in other versions the seed runs differently
   *     but must still pass
   */
  record Entry(long seed, Duration length, int version, String story) {

    static Entry of(String line) {
      String[] cells = line.strip().split("\\s+", 4);
      return new Entry(
          Long.parseLong(cells[0]),
          Duration.ofSeconds(Math.round(60 * Double.parseDouble(cells[1]))),
          Integer.parseInt(cells[2]),
          cells[3]);
    }
  }

  @TestFactory
  @Execution(ExecutionMode.CONCURRENT)
  Stream<DynamicTest> seedsThatOnceFailed() throws IOException {
    return read().stream()
        .map(entry ->
            DynamicTest.dynamicTest(
                "seed %d: %s".formatted(entry.seed(), entry.story()), () -> assertSound(entry)));
  }

  private static void assertSound(Entry entry) {
    SimPlan plan = SimPlan.draw(entry.seed(), entry.length(), Fault.simulated());
    SimResult run = SeedWatchdog.run(plan, Simulation::run);
    assertThat(run.breaches()).as(entry.story()).isEmpty();
  }

  private static List<Entry> read() throws IOException {
    List<Entry> entries = new ArrayList<>();
    try (InputStream file = CorpusTest.class.getResourceAsStream("corpus.txt")) {
      new String(file.readAllBytes(), StandardCharsets.UTF_8)
          .lines()
          .filter(line -> !line.isBlank() && !line.startsWith("#"))
          .map(Entry::of)
          .forEach(entries::add);
    }
    return entries;
  }
}
