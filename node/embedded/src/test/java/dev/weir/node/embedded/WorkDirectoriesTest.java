package dev.weir.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class WorkDirectoriesTest {
  @TempDir private Path home;

  @Test
  void directory_isWhereThisUserMayWrite() throws IOException {
    Path built = Files.createDirectories(home.resolve("target/cache"));
    Path own = home.resolve("user/.cache/weir");
    List<Path> all = List.of(Path.of("?", ".cache"), built, own);
    assertThat(WorkDirectories.first(all, _ -> true)).contains(built);
    assertThat(WorkDirectories.first(all, home::equals)).contains(own);
    assertThat(WorkDirectories.first(all, _ -> false)).isEmpty();
  }

  @Test
  void temporaryDirectory_isPrivate_andNeverALink() throws IOException {
    Path own = WorkDirectories.privateDirectory(home);
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(own)))
        .isEqualTo("rwx------");
    assertThat(WorkDirectories.privateDirectory(home)).isEqualTo(own);
    Files.delete(own);
    Files.createSymbolicLink(own, home);
    assertThatThrownBy(() -> WorkDirectories.privateDirectory(home))
        .hasMessageContaining("XDG_CACHE_HOME");
  }
}
