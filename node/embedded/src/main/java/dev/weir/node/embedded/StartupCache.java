package dev.weir.node.embedded;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Provides the JVM's ahead-of-time cache, which cuts the start of an embedded Cassandra node
 * (member) from twelve seconds to three.
 *
 * <p>A throwaway member trains it once per JDK and jar list. Real members never train, because
 * training delays the JVM's exit by seconds. The cache is optional, so a failed training is only a
 * warning.
 */
final class StartupCache {
  private static final Logger LOG = LoggerFactory.getLogger(StartupCache.class);
  private static final String SUFFIX = ".aot";
  private static final String SCRATCH_PREFIX = "training";
  private static final Duration TRAINING_LIMIT = Duration.ofSeconds(90);

  /**
   * Guards the cache directory within this JVM, as the lock file does across processes. Held during
   * training, so that a second caller waits for the result.
   */
  private static final ReentrantLock ONE_AT_A_TIME = new ReentrantLock();

  private StartupCache() {}

  /**
   * Finds launcher jar and start-up cache, or makes them; blocks while another thread or process
   * makes them.
   */
  static CassandraLauncher provide(CassandraInstallation installation) {
    ONE_AT_A_TIME.lock();
    try {
      Files.createDirectories(installation.cache());
      Path lock = installation.cache().resolve("lock");
      try (var channel =
              FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          var _ = channel.lock()) {
        LauncherJar jar = LauncherJar.provide(installation);
        // Java 11 has no ahead-of-time cache.
        return installation.java11().isPresent()
            ? new CassandraLauncher(jar.path(), Optional.empty(), installation.java11())
            : new CassandraLauncher(jar.path(), trained(installation.cache(), jar));
      }
    } catch (IOException e) {
      throw new DatabaseException(
          Reason.SYSTEM_REFUSED, "cannot use the directory " + installation.cache(), e);
    } finally {
      ONE_AT_A_TIME.unlock();
    }
  }

  private static Optional<Path> trained(Path directory, LauncherJar jar) {
    Path cache = directory.resolve("cassandra-" + jar.key() + SUFFIX);
    StartupCacheFile file = new StartupCacheFile(cache);
    if (!file.needsTraining(InstantSource.system())) {
      return Optional.of(cache).filter(Files::exists);
    }
    LOG.info("training the database's start-up cache once, {}", cache);
    try {
      deleteScratchDirectories(directory); // left by killed trainings
      Path scratch = Files.createTempDirectory(directory, SCRATCH_PREFIX);
      try {
        Path unfinished = scratch.resolve("cache.aot");
        train(jar, scratch, unfinished);
        Files.move(unfinished, cache, StandardCopyOption.ATOMIC_MOVE);
        file.deleteOlderGenerations();
        return Optional.of(cache);
      } finally {
        delete(scratch);
      }
    } catch (IOException | UncheckedIOException | DatabaseException e) {
      file.trainingFailed(e);
      return Optional.empty();
    }
  }

  private static void train(LauncherJar jar, Path scratch, Path output) {
    String address = LoopbackAddress.random(RandomGenerator.getDefault());
    var member = new CassandraMember("training", address, "dc1", "rack1");
    var spec = new DatabaseSpec("training", List.of(member), scratch);
    var directory = new MemberDirectory(scratch.resolve(member.name()));
    PortCheck.requireFree(member);
    directory.configure(spec, member);
    List<String> command =
        new CassandraLauncher(jar.path(), Optional.empty())
            .command(directory, spec.tuning(), List.of("-XX:AOTCacheOutput=" + output));
    MemberProcess process = MemberProcess.launch(member, directory, command);
    try {
      TimedFutures.untilDone(process.started(), TRAINING_LIMIT, "the training member starts");
      process.requestStop();
      process.awaitExit(TRAINING_LIMIT);
    } finally {
      process.kill();
    }
  }

  private static void deleteScratchDirectories(Path directory) throws IOException {
    try (Stream<Path> files = Files.list(directory)) {
      for (Path file : files.toList()) {
        if (file.getFileName().toString().startsWith(SCRATCH_PREFIX)) {
          delete(file);
        }
      }
    }
  }

  private static void delete(Path directory) throws IOException {
    try (Stream<Path> files = Files.walk(directory)) {
      for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
        Files.delete(file);
      }
    }
  }
}
