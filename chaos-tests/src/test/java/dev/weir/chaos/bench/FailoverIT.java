package dev.weir.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.bench.FailoverChecks.Result;
import dev.weir.chaos.cluster.TwoRegionCluster;
import dev.weir.chaos.drill.report.ObjectiveResult;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Runs shortened failover drills and checks the objectives that must hold on any machine. */
@Tag("long")
@Tag("chaos")
@Tag("longest")
class FailoverIT {

  private static final int TRIES = 3;
  private static final Map<String, String> SHORT =
      Map.of(
          "preconditions", "3s",
          "baseline", "3s",
          "hold", "4s",
          "settle", "2s",
          "load.sessions", "30");

  @TempDir private static Path directory;
  private static TwoRegionCluster regions;

  @BeforeAll
  static void start() {
    regions = TwoRegionCluster.start(directory, System::nanoTime, _ -> {});
  }

  @AfterAll
  static void stop() {
    regions.close();
  }

  /** Repeats a failed drill, because on two processors a healthy database may stall too. */
  @ParameterizedTest
  @EnumSource(names = {"DATABASE_KILLED", "NODES_KILLED", "DURABILITY"})
  void callers_areAnswered_andComeBack(FailoverDrill drill) throws Exception {
    FailoverScenario scenario = new FailoverScenario(regions, SHORT, System::nanoTime, _ -> {});
    Result result = scenario.run(drill);
    for (int tries = 1; tries < TRIES && !problems(result).isEmpty(); tries++) {
      System.out.printf("repeating %s: %s%n", drill.word(), problems(result));
      result = scenario.run(drill);
    }

    assertThat(problems(result)).as("%s", String.join("\n", result.details())).isEmpty();
    assertThat(result.bars()).isNotEmpty();
  }

  private static List<String> problems(Result result) {
    Stream<String> missed =
        result.bars().stream()
            .filter(each -> each.kind() == ObjectiveResult.Kind.BEHAVIOUR && !each.met())
            .map(Object::toString);
    return Stream.concat(result.invalid().stream(), missed).toList();
  }
}
