package dev.weir.node.foundation.auth;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class LocalSecretTest {
  private static final NodeAddress ADDRESS = new NodeAddress("127.0.0.1", 7480);

  @TempDir private Path home;

  @Test
  void nodesThatStartTogether_getOneFile_thatOnlyTheirUserReads() throws Exception {
    var secret = new LocalSecret(home.resolve(".weir"));
    Callable<String> start =
        () -> {
          secret.create();
          return Files.readString(secret.file());
        };

    try (var threads = Executors.newFixedThreadPool(2)) {
      for (var content : threads.invokeAll(List.of(start, start))) {
        assertThat(secret.file()).hasContent(content.get());
      }
    }
    assertThat(List.of(modeOf(secret.directory()), modeOf(secret.file())))
        .containsExactly("rwx------", "rw-------");
    assertThat(secret.directory().toFile().list()).containsExactly("local.secret");
  }

  @Test
  void address_isGuarded_onlyWhileItsNodeRuns() throws Exception {
    var secret = new LocalSecret(home);
    try (var _ = secret.announce(ADDRESS)) {
      assertThat(secret.guards(new NodeAddress("localhost", 7480))).isTrue();
      assertThat(secret.guards(new NodeAddress("127.0.0.2", 7480))).isFalse();
    }
    assertThat(secret.guards(ADDRESS)).isFalse();

    long killed = new ProcessBuilder("true").start().onExit().join().pid();
    Files.writeString(home.resolve("127.0.0.1-7480.pid"), Long.toString(killed));
    assertThat(secret.guards(ADDRESS)).isFalse();
  }

  private static String modeOf(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }
}
