package dev.weir.node.embedded;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;

/**
 * Locates the launcher jar, and the JVM's ahead-of-time cache that cuts the start of an embedded
 * Cassandra node (member) from twelve seconds to three. A throwaway member trains the cache once
 * per JDK and jar list.
 */
final class StartupCache {
  private StartupCache() {}

  /**
   * Finds or builds the launcher jar. Synchronized, because a file lock excludes only other
   * processes.
   */
  static synchronized CassandraLauncher launcher(CassandraInstallation installation) {
    try {
      Files.createDirectories(installation.cache());
      Path lock = installation.cache().resolve("lock");
      try (var channel =
              FileChannel.open(lock, StandardOpenOption.CREATE, StandardOpenOption.WRITE);
          var _ = channel.lock()) {
        LauncherJar jar = LauncherJar.provide(installation);
        Path cache = installation.cache().resolve("cassandra-" + jar.key() + ".aot");
        // Java 11 has no ahead-of-time cache.
        return new CassandraLauncher(
            jar.path(),
            Optional.of(cache).filter(_ -> installation.java11().isEmpty()),
            installation.java11());
      }
    } catch (IOException e) {
      throw new DatabaseException(
          Reason.SYSTEM_REFUSED, "cannot use the directory " + installation.cache(), e);
    }
  }

  static Optional<CacheTraining> training(CassandraLauncher launcher) {
    return launcher
        .startupCache()
        .map(cache ->
            new CacheTraining(
                new StartupCacheFile(cache), scratch -> trainingMember(launcher.jar(), scratch)));
  }

  private static List<String> trainingMember(Path jar, Path scratch) {
    String address = LoopbackAddress.random(RandomGenerator.getDefault());
    var member = new CassandraMember("training", address, "dc1", "rack1");
    var spec = new DatabaseSpec("training", List.of(member), scratch);
    var directory = new MemberDirectory(scratch.resolve(member.name()));
    PortCheck.requireFree(member);
    directory.configure(spec, member);
    return new CassandraLauncher(jar, Optional.empty()).command(directory, spec.tuning());
  }
}
