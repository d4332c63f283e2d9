package dev.weir.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class StartupCacheFileTest {
  @TempDir private Path directory;

  @Test
  void failedTraining_isNotRepeated_butAnInterruptedOneIs() {
    Thread.currentThread().interrupt();
    cache(1).trainingFailed(new InterruptedException());
    assertThat(Thread.interrupted()).isTrue();
    assertThat(cache(1).needsTraining(InstantSource.system())).isTrue();
    cache(1).trainingFailed(new IOException("no space"));
    assertThat(directory.resolve("1.failed")).content().contains("no space");
    assertThat(cache(1).needsTraining(InstantSource.system())).isFalse();
    assertThat(
            cache(1)
                .needsTraining(InstantSource.offset(InstantSource.system(), Duration.ofHours(25))))
        .isTrue();
    assertThat(cache(2).needsTraining(InstantSource.system())).isTrue();
  }

  @Test
  void threeGenerationsStay() throws IOException {
    for (int build = 1; build <= 5; build++) {
      Files.setLastModifiedTime(
          Files.createFile(cache(build).path()), FileTime.fromMillis(build * 1_000L));
    }
    cache(5).deleteOlderGenerations();
    assertThat(directory.toFile().list()).containsExactlyInAnyOrder("3.aot", "4.aot", "5.aot");
  }

  private StartupCacheFile cache(int build) {
    return new StartupCacheFile(directory.resolve(build + ".aot"));
  }
}
