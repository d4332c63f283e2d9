package dev.weir.node.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Concurrent starts train the start-up cache only once. */
@Tag("store")
final class StartupCacheIT {
  /** A cache without Cassandra's classes, as from an unsupported class path, has half this size. */
  private static final long WHOLE_CACHE_BYTES = 50_000_000;

  @TempDir private Path cache;

  @Test
  void twoAtOnce_oneTraining_bothUseIt_andTheOldestGenerationGoes() throws Exception {
    var installation = new CassandraInstallation(CassandraInstallation.located().jars(), cache);
    for (int old = 1; old <= 3; old++) {
      Path generation = Files.writeString(cache.resolve("cassandra-" + old + ".aot"), "");
      Files.setLastModifiedTime(generation, FileTime.fromMillis(old));
      Files.writeString(cache.resolve("cassandra-" + old + ".jar"), "");
    }
    CassandraLauncher launcher = StartupCache.launcher(installation);
    CacheTraining training = StartupCache.training(launcher).orElseThrow();
    var other = CompletableFuture.runAsync(training::run);
    training.run();
    other.get();

    Optional<Path> trained = launcher.startupCache();
    assertThat(trained).isPresent();
    assertThat(Files.size(trained.orElseThrow())).isGreaterThan(WHOLE_CACHE_BYTES);
    try (Stream<Path> files = Files.list(cache)) {
      assertThat(files.map(cache::relativize).map(Path::toString))
          .containsExactlyInAnyOrder(
              "cassandra-2.aot",
              "cassandra-2.jar",
              "cassandra-3.aot",
              "cassandra-3.jar",
              trained.orElseThrow().getFileName().toString(),
              launcher.jar().getFileName().toString(),
              "lock",
              "training.lock");
    }
  }
}
