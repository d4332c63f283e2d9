package dev.weir.chaos.drill;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.drill.report.DrillOutcome;
import dev.weir.chaos.drill.report.DrillRecording;
import dev.weir.chaos.drill.report.DrillReport;
import dev.weir.chaos.drill.report.ReportFiles;
import dev.weir.chaos.promises.Deployment;
import dev.weir.node.cli.CommandsInProcess;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs drills on nodes that require TLS and an access token. Needs openssl. */
@Tag("tools")
final class ProtectedDrillIT {
  private static final String KEYS =
      """
      cd "$1" && openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=weir \
        -addext "subjectAltName=IP:$2,IP:$3" -keyout node.key -out node.pem &&
      openssl genpkey -algorithm ed25519 -out issuer.key &&
      openssl pkey -in issuer.key -pubout -out issuers.pem
      """;
  private static final String DRILL =
      """
      cluster: {regions: 'eu/0 = %s; us/1 = %s', admin: 'eu = %s; us = %s'}
      steps: 100
      baseline: 3s
      objectives: {p99: 3s}
      stop: {error-rate: 100, survivor-error-rate: 100, survivor-p99: 1m}
      load: {sessions: 8, channels: 4}
      """;

  @TempDir private static Path directory;
  private static Deployment deployment;

  @BeforeAll
  static void start() throws IOException {
    deployment = Deployment.start(directory.resolve("data"), ProtectedDrillIT::protection);
    Files.writeString(
        directory.resolve("drill.yaml"),
        DRILL.formatted(
            deployment.contact(0),
            deployment.contact(1),
            deployment.admin(0),
            deployment.admin(1)));
    CommandsInProcess weir = new CommandsInProcess(Map.of());
    weir.run(
        "token",
        "issue",
        "--key",
        file("issuer.key"),
        "--subject",
        "drill",
        "--role",
        "read,write,admin",
        "--channels",
        (1L << 40) + ".." + (1L << 46));
    assertThat(Files.writeString(directory.resolve("token"), weir.out()))
        .as(weir.err())
        .isNotEmptyFile();
  }

  @AfterAll
  static void stop() {
    deployment.close();
  }

  @Test
  void evacuation_isOrdered_measured_andSwept() throws Exception {
    drill("4s").waitFor();
    assertThat(DrillProcess.said(directory)).contains("report: ");
    DrillReport report = ReportFiles.read(directory);
    assertThat(report.outcome())
        .as(DrillProcess.said(directory))
        .isIn(DrillOutcome.PASS, DrillOutcome.DEVIATED);
    assertThat(report.data().acknowledged()).isPositive();
    assertThat(List.of(report.data().violated(), report.data().missing(), report.data().unswept()))
        .as(DrillProcess.said(directory))
        .containsOnly(0L);
    assertThat(report.usage().get(DrillRecording.DURING).requests()).isPositive();
  }

  @Test
  void runningDrill_keepsASecondOneOut_andASignalAbortsIt() throws Exception {
    Process drill = drill("50s");
    try {
      await()
          .atMost(Duration.ofMinutes(2))
          .until(() -> !drill.isAlive() || DrillProcess.said(directory).contains("hold"));
      assertThatThrownBy(() -> RunningDrill.claim(RunningDrill.directory(directory)).close())
          .hasMessageContaining("process " + drill.pid());
    } finally {
      drill.destroy();
    }
    assertThat(drill.waitFor())
        .as(DrillProcess.said(directory))
        .isEqualTo(DrillOutcome.ABORTED.status());
    assertThat(ReportFiles.read(directory).evidence().getLast().what()).isEqualTo("restore");
  }

  @Test
  void plan_namesMissingCredentials_andUsesGivenOnes() {
    CommandsInProcess weir = new CommandsInProcess(Map.of());
    weir.run("drill", "plan", file("drill.yaml"));
    weir.run("drill", "plan", file("drill.yaml"), "--tls-ca", file("node.pem"));
    assertThat(weir.err()).contains("needs --tls-ca", "UNAUTHENTICATED");
    weir.run(
        "drill",
        "plan",
        file("drill.yaml"),
        "--tls-ca",
        file("node.pem"),
        "--token-file",
        file("token"));
    assertThat(weir.out()).as(weir.err()).contains("eu has ");
  }

  private static Process drill(String hold) throws IOException {
    return DrillProcess.start(
        directory,
        directory,
        file("drill.yaml"),
        Map.of("hold", hold),
        "--tls-ca=" + file("node.pem"),
        "--token-file=" + file("token"),
        "--report=" + directory,
        "--force");
  }

  private static Map<String, String> protection(List<String> hosts) {
    assertThatCode(() ->
            assertThat(
                    new ProcessBuilder(
                            "sh",
                            "-c",
                            KEYS,
                            "sh",
                            directory.toString(),
                            hosts.getFirst(),
                            hosts.getLast())
                        .start()
                        .waitFor())
                .as("status of openssl")
                .isZero())
        .doesNotThrowAnyException();
    return Map.of(
        "server.tls.certificate",
        file("node.pem"),
        "server.tls.key",
        file("node.key"),
        "server.tls.authorities",
        file("node.pem"),
        "auth.keys",
        file("issuers.pem"),
        "cql.plaintext",
        "true");
  }

  private static String file(String name) {
    return directory.resolve(name).toString();
  }
}
