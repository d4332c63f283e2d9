package dev.weir.test.launcher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests unpacking and launching with the packaged jar. */
final class LauncherIT {
  @TempDir private Path root;

  @Test
  void concurrentCallers_getOneCompleteCopy_andLeftoversGo() throws IOException {
    Files.createDirectories(root.resolve("jars/unfinished/partial.jar"));
    Path recent = Files.createDirectory(root.resolve("jars/recent")).toRealPath();
    Files.setLastModifiedTime(
        Files.createDirectory(root.resolve("jars/unused")), FileTime.fromMillis(0));

    List<Path> copies =
        IntStream.range(0, 8)
            .parallel()
            .mapToObj(i -> new CacheDirectory(root).unpacked("supervisor"))
            .distinct()
            .toList();

    assertThat(copies).hasSize(1);
    assertThat(CacheDirectory.list(recent.getParent())).containsExactly(recent, copies.get(0));
    assertThat(copies.get(0))
        .isDirectoryContaining("glob:**/weir-node-*.jar")
        .isDirectoryNotContaining("glob:**/{partial,netty,java-driver}*");
  }

  @Test
  void unusableCache_namesTheProperty() throws IOException {
    var cache = new CacheDirectory(Files.createFile(root.resolve("file")));
    assertThatThrownBy(() -> cache.unpacked("supervisor"))
        .hasMessageContaining("-Dweir.test.cache");
  }

  @Test
  void childThatExits_failsEveryRequestWithItsOutput() {
    ChildJvm child = ChildJvm.launch(root, "NoSuchMain");
    for (String request : List.of("first", "second")) {
      assertThatThrownBy(() -> child.request(List.of(request)))
          .hasMessageContainingAll("status 1", "NoSuchMain");
    }
  }
}
