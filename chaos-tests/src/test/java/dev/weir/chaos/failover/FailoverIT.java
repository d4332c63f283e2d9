package dev.weir.chaos.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.nemesis.TwoRegionCluster;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/**
 * Two regions, of which one fails in several ways: its callers are answered by the other one, come
 * back by themselves, and are never told less than was promised without being told so. How fast,
 * {@code weir bench run failover} measures.
 */
@Tag("long")
@Tag("chaos")
@Tag("longest")
class FailoverIT {

  private static final int TRIES = 3;

  @TempDir private static Path directory;
  private static TwoRegionCluster regions;

  @BeforeAll
  static void start() {
    regions = TwoRegionCluster.start(directory, System::nanoTime, step -> {});
  }

  @AfterAll
  static void stop() {
    regions.close();
  }

  @ParameterizedTest
  @EnumSource(names = {"DATABASE_KILLED", "NODES_KILLED", "DURABILITY"})
  void callers_areAnswered_andComeBack(Scenario scenario) throws Exception {
    Finding finding = drill(scenario);
    assertThat(finding.invalid()).as(story(finding)).isEmpty();
    assertThat(finding.bars())
        .as(story(finding))
        .filteredOn(objective -> objective.kind() == ObjectiveResult.Kind.BEHAVIOUR)
        .isNotEmpty()
        .allMatch(ObjectiveResult::met);
  }

  /**
   * Again if a drill fell short: where ten processes share two processors, a database may stand
   * still for longer than what is taken for a failure, which is another drill than the one meant.
   */
  private static Finding drill(Scenario scenario) throws InterruptedException {
    FailoverBench bench = new FailoverBench(DrillPlan.SHORT, System::nanoTime, step -> {});
    Finding finding = bench.run(scenario, regions);
    for (int again = 1; again < TRIES && !isAsAsked(finding); again++) {
      System.out.printf("%s fell short:%s%n", scenario.word(), story(finding));
      finding = bench.run(scenario, regions);
    }
    return finding;
  }

  private static boolean isAsAsked(Finding finding) {
    return finding.invalid().isEmpty()
        && finding.bars().stream()
            .filter(objective -> objective.kind() == ObjectiveResult.Kind.BEHAVIOUR)
            .allMatch(ObjectiveResult::met);
  }

  private static String story(Finding finding) {
    return Stream.of(
            finding.bars().stream().filter(objective -> !objective.met()).map(Object::toString),
            finding.notes().stream(),
            finding.moves().stream().map(Object::toString),
            finding.timeline().lines(regions.names()).stream())
        .flatMap(lines -> lines)
        .collect(Collectors.joining("\n", "\n", "\n"));
  }
}
