package dev.weir.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import java.io.IOException;
import java.net.HttpURLConnection;
import java.net.Proxy;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;

/**
 * A node process that was started from an installed form, and the checks that every form passes.
 */
final class InstalledNode implements AutoCloseable {
  static final Duration PATIENCE = Duration.ofMinutes(5);
  static final String HOST = "127.0.41.2";
  static final String CQL = HOST + ":9142";
  private static final Map<String, String> SETTINGS =
      Map.of(
          "WEIR_LISTEN", HOST + ":7400",
          "WEIR_ADMIN_LISTEN", HOST + ":7480",
          "WEIR_CLUSTER_LISTEN", HOST + ":7500",
          "WEIR_BRIDGE_LISTEN", HOST + ":7900",
          "WEIR_DATABASE_CONTACT_POINTS", SharedDatabase.HOST + ":9042",
          "WEIR_DATABASE_CREATE_REPLICATION", "eu=1");

  private final Path log;
  private final Process process;

  InstalledNode(Command command) throws IOException {
    this(command, SETTINGS);
  }

  InstalledNode(Command command, Map<String, String> settings) throws IOException {
    log = Files.createTempFile(BuiltFiles.TARGET, "node", ".log");
    ProcessBuilder builder = command.builder().redirectOutput(log.toFile());
    builder.environment().putAll(settings);
    process = builder.start();
  }

  void awaitReady() {
    await()
        .atMost(PATIENCE)
        .failFast(() -> assertThat(process.isAlive()).as(Files.readString(log)).isTrue())
        .until(() -> Files.readString(log).contains("ready: ") && readiness() == 200);
  }

  private static int readiness() throws IOException {
    URI uri = URI.create("http://" + HOST + ":7480/readyz");
    var connection = (HttpURLConnection) uri.toURL().openConnection(Proxy.NO_PROXY);
    try {
      return connection.getResponseCode();
    } finally {
      connection.disconnect();
    }
  }

  /** Appends and reads a message with the installation's own command. */
  void assertServes(Command weir) throws IOException {
    awaitReady();
    String id = UUID.randomUUID().toString();
    Object[] options = {"--contact", HOST + ":7400", "--timeout", "60s"};
    // The shell adds the text, because this JVM's locale may lack the letter.
    Command append =
        Command.of("sh", "-c", "exec \"$@\" \"$(printf 'caf\\303\\251') $0\"", id)
            .with(weir.with("append", 42).with(options).words().toArray());
    // A command waits at most 5 s for its connection, which a busy machine can exceed.
    await()
        .atMost(PATIENCE)
        .untilAsserted(() -> {
          append.run();
          assertThat(weir.with("history", 42).with(options).run()).contains("café " + id);
        });
    assertRunsAsAServer();
  }

  /** Reads through the CQL endpoint, which must listen at {@link #CQL}. */
  void assertServesCql() throws IOException {
    awaitReady();
    try (CqlSession session = SharedDatabase.connect(CQL)) {
      assertThat(session.execute("SELECT keyspace_name FROM system_schema.keyspaces").all())
          .isNotEmpty();
    }
    assertRunsAsAServer();
  }

  private void assertRunsAsAServer() throws IOException {
    assertThat(proc("maps")).contains("libnetty_transport_native_epoll");
    assertThat(proc("cmdline")).contains("-XX:+ExitOnOutOfMemoryError").doesNotContain("tools/*");
  }

  /** Sends SIGTERM, and expects status 0 and no process left. */
  void assertStopsCleanly() throws IOException, InterruptedException {
    List<ProcessHandle> children = process.descendants().toList();
    process.destroy();
    assertThat(process.waitFor(PATIENCE)).isTrue();
    assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    assertThat(children).noneMatch(ProcessHandle::isAlive);
  }

  /** Returns the first number of a field in the process's status, such as Uid or VmRSS. */
  long status(String field) throws IOException {
    return Long.parseLong(proc("status").split(field + ":\\s+")[1].split("\\s")[0]);
  }

  String proc(String file) throws IOException {
    return Files.readString(Path.of("/proc", Long.toString(process.pid()), file));
  }

  @Override
  public void close() {
    process.descendants().forEach(ProcessHandle::destroyForcibly);
    process.destroyForcibly().onExit().join();
  }
}
