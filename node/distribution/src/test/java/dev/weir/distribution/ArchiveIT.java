package dev.weir.distribution;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.CqlSession;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.json.JsonMapper;

/** The unpacked archive, on a {@code PATH} with java alone. */
@ExtendWith(SharedDatabase.class)
@Tag("releases")
class ArchiveIT {
  @TempDir private Path directory;
  private Path home;
  private Command weir;

  @BeforeEach
  void unpack() throws IOException {
    home =
        Files.createDirectory(directory.resolve("two words")).resolve("weir-" + BuiltFiles.VERSION);
    unpack(BuiltFiles.ARCHIVE);
    Path path = Files.createDirectory(directory.resolve("path"));
    Files.createSymbolicLink(
        path.resolve("java"), Path.of(System.getProperty("java.home"), "bin/java"));
    weir =
        Command.of(
            "env",
            "PATH=" + path,
            "XDG_CACHE_HOME=" + directory.resolve("cache"),
            home.resolve("bin/weir"));
  }

  private void unpack(Path archive) {
    Command.of("tar", "-xf", archive, "-C", home.getParent()).run();
  }

  @Test
  @Tag("core")
  void node_servesAndStops() throws Exception {
    try (var node =
        new InstalledNode(weir.with("node", "--config", home.resolve("conf/node.yaml")))) {
      node.assertServes(weir);
      assertThat(node.proc("cmdline")).as("the java on the PATH").startsWith("java\0");
      node.assertStopsCleanly();
    }
  }

  @Test
  void exampleOfAProxy_passesTheCheck_withEitherChoiceForDrivers() throws IOException {
    Command here = Command.of("env", "-C", directory);
    Command weirHere = here.with(weir.words().toArray());
    weirHere.with("secret", "create", "weir.secret").run();
    here.with("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=weir")
        .with("-keyout", "cql.key", "-out", "cql.pem")
        .run();
    Files.writeString(directory.resolve("password"), "secret");
    Files.copy(directory.resolve("cql.pem"), directory.resolve("database-ca.pem"));
    String tls = Files.readString(home.resolve("share/proxy.yaml")).replace("10.0.", "127.0.");

    for (String yaml :
        List.of(tls, tls.replace("tls:", "# tls:").replace("# plaintext:", "plaintext:"))) {
      weirHere
          .with("config", "check", Files.writeString(directory.resolve("node.yaml"), yaml))
          .run();
    }
  }

  /** The node finds the copy's jar at run time, so no compiler notices if the archive lacks it. */
  @Test
  void node_plansACopy() throws Exception {
    try (CqlSession session = SharedDatabase.connect(SharedDatabase.HOST + ":9042")) {
      session.execute(
          "CREATE KEYSPACE chat WITH replication = {'class': 'NetworkTopologyStrategy', 'eu': 1}");
      session.execute(
          "CREATE TABLE chat.messages (channel_id bigint, message_id bigint, author_id bigint,"
              + " content text, PRIMARY KEY (channel_id, message_id))");
    }
    Path file =
        Files.writeString(
            directory.resolve("into.yaml"), "tables: [chat.messages]\ninto: {edited: none}\n");
    // Other tests leave messages in the keyspace.
    Command plan = weir.with("copy", "plan", file, "--into", "weir", "--overwrite");

    try (var node =
        new InstalledNode(weir.with("node", "--set", "cql.listen=" + InstalledNode.CQL))) {
      node.assertServesCql();
      assertThat(plan.with("--admin", InstalledNode.HOST + ":7480").run())
          .contains("chat.messages", "The plan is saved");
      node.assertStopsCleanly();
    }
  }

  @Test
  @Tag("core")
  void sbom_listsExactlyTheJars() throws IOException {
    List<String> listed =
        new JsonMapper()
            .readTree(home.resolve("sbom.cdx.json"))
            .get("components")
            .valueStream()
            .flatMap(component -> component.get("hashes").valueStream())
            .filter(hash -> hash.get("alg").asString().equals("SHA-256"))
            .map(hash -> hash.get("content").asString())
            .toList();
    String sums = Command.of("find", home, "-name", "*.jar", "-exec", "sha256sum", "{}", "+").run();
    assertThat(sums.lines())
        .hasSameSizeAs(listed)
        .allMatch(line -> listed.contains(line.split(" ")[0]));
  }

  @Test
  @Tag("core")
  void missingParts_areNamed() {
    assertThat(weir.with("help").run()).contains("bench", "drill", "sim");
    Command.of("rm", "-r", home.resolve("tools")).run();
    assertThat(weir.with("demo").exitsWith(2)).contains("weir-tools");
    assertThat(embedded(weir).exitsWith(1))
        .contains("weir-cassandra", BuiltFiles.CASSANDRA.getFileName().toString());
  }

  @Test
  @Tag("core")
  void manual_isShipped() {
    assertThat(List.of("README.md", "docs/operations/install.md", "docs/operations/databases.md"))
        .allMatch(page -> Files.exists(home.resolve(page)));
  }

  private Command embedded(Command launcher) {
    return launcher
        .with("node", "--embedded", "--data", directory.resolve("cache/data"))
        .with("--set", "database.contact-points=127.0.41.3:9042");
  }

  @Test
  void toolsAndEmbeddedDatabase_runReadOnly_onTheShippedRuntime() throws Exception {
    unpack(BuiltFiles.CASSANDRA);
    Command.of("cp", "-r", BuiltFiles.TARGET.resolve("runtime"), home).run();
    Command.of("chmod", "-R", "a+rX", directory).run();
    Command.of("install", "-d", "-o", 65534, directory.resolve("cache")).run();
    Command nobody =
        Command.of("env", "-C", home, "setpriv", "--reuid=65534", "--regid=65534", "--clear-groups")
            .with(weir.words().toArray());
    try (var node = new InstalledNode(embedded(nobody))) {
      node.assertServes(nobody);
      node.assertStopsCleanly();
    }
    nobody.with("sim", "--seeds", 1, "--minutes", 1, "--faults", "none").run();
    assertThat(nobody.with("bench", "ls").run()).contains("storm");
    assertThat(nobody.with("drill", "ls").run()).contains("region-loss");
    assertThat(nobody.with("demo", "--prompt", "--base-port", 17400, "--network", "127.0.42").run())
        .contains("in a second terminal: weir history", directory + "/cache/weir/demo");
    assertThat(directory.resolve("cache/weir/start-up"))
        .as("even the shortest first run leaves the nodes' cache")
        .isDirectoryContaining("glob:**.aot");
  }

  @Test
  @Tag("full")
  void idleNode_staysBelow250Megabytes() throws Exception {
    try (var node = new InstalledNode(weir.with("node"))) {
      node.assertServes(weir);
      await()
          .during(Duration.ofMinutes(1))
          .atMost(Duration.ofMinutes(3))
          .untilAsserted(() -> assertThat(node.status("VmRSS") * 1024).isLessThan(250_000_000));
      System.out.printf("resident: %d KiB%n", node.status("VmRSS"));
    }
  }
}
