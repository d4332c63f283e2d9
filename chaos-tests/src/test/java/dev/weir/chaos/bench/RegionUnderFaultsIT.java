package dev.weir.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.bench.RegionUnderLoad.FaultImpact;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.workload.ChatLoad;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.topology.NodeId;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Injects node faults into a region of three real nodes under load. No call may fail and no
 * acknowledged write may be lost. The time limits only detect hangs.
 */
@Tag("long")
@Tag("chaos")
class RegionUnderFaultsIT {

  private static final int PER_SECOND = 300;
  private static final double HANGING_MILLIS = 4_000;
  private static final int READS = 300;

  /** Below the ephemeral port range. */
  private static final int BASE_PORT = 20_000 + (int) (ProcessHandle.current().pid() % 500) * 4;

  private static final String DATABASE = "127.6.0." + (1 + ProcessHandle.current().pid() % 250);

  @TempDir private static Path directory;
  private static RegionUnderLoad trial;

  @BeforeAll
  static void start() {
    RegionPlan region =
        RegionUnderLoad.plan(3, BASE_PORT, DATABASE)
            .with(Map.of("cluster.hold-down", "1s", "hot.reads-per-second", "100"));
    trial = RegionUnderLoad.start(region, PER_SECOND, directory, System::nanoTime, step -> {});
  }

  @AfterAll
  static void stop() {
    try {
      trial.stopLoad();
      assertThat(trial.acknowledged()).isPositive();
      assertThat(trial.missing()).isEmpty();
    } finally {
      trial.close();
    }
  }

  @Test
  void ownerKilled_noCallFails_andItsRangesMove() {
    NodePlan victim = trial.region().nodes().get(0);
    assertUnnoticed(
        trial.disturb(
            "kill", () -> trial.cluster().faults().kill(victim.id()), trial.without(victim.id())));
    assertUnnoticed(
        trial.disturb(
            "back", () -> trial.cluster().start(trial.region(), victim), trial.region().nodes()));
  }

  @Test
  void ownerFrozen_isSkipped_andDoesNotLeadWhenItWakes() throws IOException {
    NodePlan victim = trial.region().nodes().get(1);
    assertUnnoticed(
        trial.disturb(
            "freeze",
            () -> trial.cluster().faults().freeze(trial.cluster().pid(victim.id())),
            trial.without(victim.id())));
    long told = tables(victim.id()).count();
    assertUnnoticed(
        trial.disturb("thaw", trial.cluster().faults()::thawAll, trial.region().nodes()));
    // The node used no range table of its own making before it rejoined.
    assertThat(tables(victim.id()).skip(told).limit(1))
        .isNotEmpty()
        .noneMatch(line -> line.contains("@" + victim.id() + ":"));
  }

  @Test
  void allRestarted_oneAfterTheOther_noCallFails() {
    assertUnnoticed(trial.disturb("restart", trial::restartAll, List.of()));
  }

  @Test
  void drainedNode_givesAllAway_andTakesItsShareAgain_noCallFails() {
    NodePlan drained = trial.region().nodes().get(2);
    assertUnnoticed(
        trial.disturb(
            "drain",
            () -> {
              post(drained, "/drain");
              Eventually.await(
                  "no ranges left", () -> NodeMetrics.of(drained).owned() == 0, System::nanoTime);
            },
            List.of()));
    assertUnnoticed(
        trial.disturb("undo", () -> post(drained, "/drain?undo"), trial.region().nodes()));
    Eventually.await("its share", () -> NodeMetrics.of(drained).owned() >= 1_365, System::nanoTime);
  }

  private static void post(NodePlan node, String path) {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create("http://" + node.admin() + path))
            .POST(HttpRequest.BodyPublishers.noBody())
            .build();
    try (HttpClient http = HttpClient.newHttpClient()) {
      assertThat(http.send(request, HttpResponse.BodyHandlers.discarding()).statusCode())
          .isEqualTo(200);
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  @Test
  void hotChannel_isSpreadOverNodes_andReadAnyway() {
    try (WeirClient writer = reader()) {
      writer.channel(ChatLoad.HOT).append(1, "all eyes here");
    }
    Eventually.await(
        "a client that reads the hot channel at another node than its owner",
        () -> {
          Map<NodePlan, Double> before = new HashMap<>();
          trial.region().nodes().forEach(node -> before.put(node, sentOn(node)));
          // Each client picks a random node to read from, possibly the owner. It may use any node
          // until it has the range table, so only the majority of its reads counts.
          try (WeirClient client = reader()) {
            for (int i = 0; i < READS; i++) {
              assertThat(client.channel(ChatLoad.HOT).latest(1).messages()).isNotEmpty();
            }
          }
          return trial.region().nodes().stream()
              .anyMatch(node -> sentOn(node) - before.get(node) > READS * 2 / 3);
        },
        System::nanoTime);
  }

  /** Counts the requests that a node forwarded to their owner. */
  private static double sentOn(NodePlan node) {
    return NodeMetrics.of(node).value("weir_route_requests_total{way=\"sent_on\"}");
  }

  private static WeirClient reader() {
    return WeirClient.connect(
        ClientConfig.of(trial.region().nodes().stream().map(NodePlan::listen).toList()));
  }

  private static void assertUnnoticed(FaultImpact impact) {
    assertThat(impact.failed()).as(impact + " " + trial.errors()).isZero();
    assertThat(impact.calls()).as("calls of " + impact).isGreaterThan(PER_SECOND);
    assertThat(impact.slowestMillis()).as(impact.toString()).isLessThan(HANGING_MILLIS);
  }

  private static Stream<String> tables(NodeId node) throws IOException {
    Path log = trial.cluster().directory().resolve("logs").resolve(node + ".log");
    return Files.readAllLines(log).stream().filter(line -> line.contains("adopted range table"));
  }
}
