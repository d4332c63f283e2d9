package dev.weir.chaos.promises;

import static org.awaitility.Awaitility.await;

import dev.weir.chaos.promises.ReleasedList.Seal;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.WeirException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What running nodes answer to commands, to HTTP requests, and to Prometheus. */
class RunningNodesIT {

  private static final ReleasedList COMMANDS =
      ReleasedList.named(
          "command-answers.txt",
          new Seal(
              "4549845", 348, "0aa917c59620ada63717ae0a70dc1e8d7f4cc3ef72dc33ac2c21c92c41a0a4b0"),
          new Seal(
              "2026-12-20",
              350,
              "d1b3843c7e37a8cd37281edab364bda3b0127b46a1dec014f377ddc61e4cee18"),
          new Seal(
              "2026-12-25",
              374,
              "f47ef38732a799d13595833e4a2787cc86f1486038c04ac0b4edaea603894a14"),
          new Seal(
              "2026-12-25, formats",
              386,
              "28136dcd107a963e81b4ef5180bffa5d44f0989465778c7f29acfa6f6f3ed905"));
  private static final ReleasedList ROUTES =
      ReleasedList.named(
          "http.txt",
          new Seal(
              "4549845", 212, "410878c8a44b2113d10437cfa27ebe5c755783063c885f3fa7cb7d29f48c8bd3"),
          new Seal(
              "2026-12-25",
              230,
              "70f67168957f6a50c95bc2f5c770fec741fa5ed7f9c668f1db35bcc1a39de3ec"));
  private static final ReleasedList METRICS =
      ReleasedList.named(
          "metrics.txt",
          new Seal(
              "4549845", 129, "5b6e6a2c7bd71134abe77769a6c4b466a7386f97359c3d5ade1da3fd7555201e"),
          new Seal(
              "2026-12-21",
              130,
              "5bd6f827709bef1cdf941a74e8659e712564bebe6366fdcf9fb10381e71d4c66"),
          new Seal(
              "2026-12-21",
              132,
              "1989c725bb38ff1fbb1df81ee83ccdc120c9d526c5b863c1ddf137f3992a40ba"));

  /** A released result that was wrong: there is no such message. The list also has status 1. */
  private static final String CORRECTED = "weir delete 42 1: status 0";

  private static final Duration SOON = Duration.ofSeconds(40);
  private static final Duration SETTLED = Duration.ofSeconds(15);
  private static final long READ_EVERY_MILLIS = 50;

  @TempDir private static Path directory;
  private static final ScheduledExecutorService reader = Executors.newScheduledThreadPool(1);
  private static Deployment deployment;
  private static WeirClient client;
  private static WeirClient remoteClient;
  private static HttpAnswers eu;
  private static Set<String> metricsAtStart;

  @BeforeAll
  static void start() throws Exception {
    deployment = Deployment.start(directory.resolve("data"));
    client = WeirClient.connect(ClientConfig.of(deployment.contact(0)));
    remoteClient = WeirClient.connect(ClientConfig.of(deployment.contact(1)));
    eu = new HttpAnswers(deployment.admin(0));
    metricsAtStart = MetricFamilies.of(eu.get("/metrics"));
    var _ =
        reader.scheduleWithFixedDelay(
            () -> {
              var _ = client.channel(42).latestAsync(1);
              var _ = remoteClient.channel(42).latestAsync(1);
            },
            0,
            READ_EVERY_MILLIS,
            TimeUnit.MILLISECONDS);
    await()
        .atMost(SOON)
        .until(() -> {
          String regions = eu.get("/regions");
          return regions.contains("\"fresh\"") && !regions.contains("\"hot\":[]");
        });
  }

  @AfterAll
  static void stop() {
    reader.shutdownNow();
    client.close();
    remoteClient.close();
    eu.close();
    deployment.close();
  }

  @Test
  void releasedRoutes_answerWithTheSameFields() {
    settled(() -> ROUTES.check(eu.of(HttpAnswers.REQUESTS)));
  }

  @Test
  void releasedCommands_endAndAnswerTheSame() throws Exception {
    String line = "{\"channel\":41,\"at\":0,\"author\":7,\"content\":\"hello\"}\n";
    Path file = Files.writeString(directory.resolve("chat.json"), line);
    Path broken = Files.writeString(directory.resolve("broken.json"), line + "nonsense\n");
    CommandAnswers answers = new CommandAnswers(deployment.contact(0), deployment.admin(0));
    settled(() -> {
      String id = client.channel(42).append(7, "hello").toString();
      Map<String, String> values =
          Map.of(
              "ID",
              id,
              "FILE",
              file.toString(),
              "BROKEN",
              broken.toString(),
              "EXPORT",
              file + ".gz");
      Set<String> present = answers.of(CommandAnswers.WITH_NODES, values);
      present.add(CORRECTED);
      COMMANDS.check(present);
    });
  }

  /** Some metrics appear only after an event, so only those present at the start must be listed. */
  @Test
  void releasedMetrics_areStillThere() {
    settled(() -> METRICS.check(MetricFamilies.of(eu.get("/metrics")), metricsAtStart));
  }

  /** Nodes need a moment to count reads and to discover each other. */
  private static void settled(ThrowingRunnable check) {
    await()
        .atMost(SETTLED)
        .pollInSameThread()
        .ignoreExceptionsInstanceOf(WeirException.class)
        .untilAsserted(check);
  }
}
