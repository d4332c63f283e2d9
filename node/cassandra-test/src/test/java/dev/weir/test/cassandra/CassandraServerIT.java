package dev.weir.test.cassandra;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.weir.test.launcher.CacheDirectory;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the extension under JUnit 5. */
@Tag("releases")
final class CassandraServerIT {
  @RegisterExtension static CassandraServer cassandra = CassandraServer.create();

  @Test
  void servers_shareOneProcess_andEachHasAKeyspaceUntilItCloses() {
    String dropped;
    try (CassandraServer other = CassandraServer.create()) {
      assertThat(other.contactPoint()).isEqualTo(cassandra.contactPoint());
      dropped = other.keyspace();
      execute("CREATE TABLE %s.users (id int PRIMARY KEY)", dropped);
      execute("CREATE TABLE %s.users (id int PRIMARY KEY)", cassandra.keyspace());
    }

    execute("SELECT * FROM %s.users", cassandra.keyspace());
    assertThatThrownBy(() -> execute("SELECT * FROM %s.users", dropped))
        .hasMessageContaining("does not exist");
  }

  @Test
  void unknownScope_isRefused() {
    assertThatThrownBy(() -> BuildDatabase.owner("class"))
        .hasMessageContainingAll("'class'", "build or jvm");
  }

  @Test
  void forksOfAnotherBuild_shareTheirOwnCassandra_whichEndsWithThatBuild() throws IOException {
    Path databases = CacheDirectory.located().root().resolve("databases");
    Path abandoned = Files.createDirectories(databases.resolve("abandoned"));
    Process build =
        ForkingBuild.java("-Dclassworlds.conf=none", ForkingBuild.class.getName()).start();
    List<ProcessHandle> processes;
    Path directory;
    try {
      List<String> ports =
          build
              .inputReader(UTF_8)
              .lines()
              .filter(line -> line.startsWith("port "))
              .limit(3)
              .toList();
      assertThat(ports)
          .hasSize(3)
          .containsOnly(ports.get(0))
          .doesNotContain("port " + cassandra.contactPoint().getPort());
      directory =
          CacheDirectory.list(databases).stream()
              .filter(each -> each.getFileName().toString().contains("-" + build.pid() + "-"))
              .findFirst()
              .orElseThrow();
      // The lock file names Cassandra and its supervisor.
      processes =
          Stream.of(Files.readString(directory.resolve("cassandra/lock")).strip().split(" "))
              .map(pid -> ProcessHandle.of(Long.parseLong(pid)).orElseThrow())
              .toList();
    } finally {
      build.destroyForcibly();
    }

    // An exited orphan counts as alive until init reaps it, but has no command.
    await()
        .atMost(Duration.ofMinutes(2))
        .until(() -> processes.stream().allMatch(each -> each.info().command().isEmpty()));
    assertThat(directory).doesNotExist();
    assertThat(abandoned).doesNotExist();
  }

  private static void execute(String cql, String keyspace) {
    CqlStatement.execute(cassandra.contactPoint(), cql.formatted(keyspace));
  }
}
