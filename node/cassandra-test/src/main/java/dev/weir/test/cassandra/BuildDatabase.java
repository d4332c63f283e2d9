package dev.weir.test.cassandra;

import dev.weir.test.launcher.CacheDirectory;
import dev.weir.test.launcher.ChildJvm;
import dev.weir.test.launcher.ReservedPort;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * Lets all test JVMs of a build use one Cassandra.
 *
 * <p>Each database has a directory in the cache, named after the process that owns it. Its
 * supervisor locks {@link #ALIVE} there, and names an entry of {@link #PORT} after its port once
 * Cassandra serves. A directory without a held lock is left from a killed build.
 */
final class BuildDatabase {
  static final String ALIVE = "alive";
  static final String PORT = "port";
  private static final String DATABASES = "databases";
  private static final String SCOPE = "weir.test.scope";

  /** The supervisor's class as a string, because only the child JVM can load it. */
  private static final String SUPERVISOR = "dev.weir.test.cassandra.CassandraSupervisor";

  private BuildDatabase() {}

  static synchronized InetSocketAddress findOrStart() {
    ProcessHandle owner = owner(System.getProperty(SCOPE, "build"));
    CacheDirectory cache = CacheDirectory.located();
    Path jars = cache.unpacked("cassandra");
    // The start time tells apart the processes that get the same id.
    String prefix =
        jars.getFileName()
            + "-"
            + owner.pid()
            + "-"
            + owner.info().startInstant().orElse(Instant.EPOCH).toEpochMilli()
            + "-";
    // Finding takes no lock, because another build may hold it for a whole start.
    return find(cache, prefix)
        .orElseGet(() ->
            cache.locked(
                DATABASES,
                databases -> {
                  if (find(cache, prefix).isEmpty()) {
                    CacheDirectory.list(databases).stream()
                        .filter(each -> !isAlive(each))
                        .forEach(CacheDirectory::delete);
                    Path directory = Files.createTempDirectory(databases, prefix);
                    ChildJvm.launch(cache.unpacked("supervisor"), SUPERVISOR)
                        .request(
                            List.of(
                                Long.toString(owner.pid()),
                                jars.toString(),
                                directory.toString(),
                                cache.root().resolve("last-failure").toString()));
                  }
                  return find(cache, prefix)
                      .orElseThrow(() -> new IOException("Cassandra has exited"));
                }));
  }

  private static Optional<InetSocketAddress> find(CacheDirectory cache, String prefix) {
    return CacheDirectory.list(cache.root().resolve(DATABASES)).stream()
        .filter(each -> each.getFileName().toString().startsWith(prefix) && isAlive(each))
        .flatMap(each -> CacheDirectory.list(each.resolve(PORT)).stream())
        .map(port -> ReservedPort.socketAddress(Integer.parseInt(port.getFileName().toString())))
        .findFirst();
  }

  static ProcessHandle owner(String scope) {
    ProcessHandle self = ProcessHandle.current();
    return switch (scope) {
      case "jvm" -> self;
      case "build" -> maven(self).orElse(self);
      default ->
          throw new IllegalArgumentException(
              "%s is '%s'; use build or jvm".formatted(SCOPE, scope));
    };
  }

  /**
   * Finds the nearest Maven above a process. A build daemon owns nothing: it outlives its builds.
   */
  private static Optional<ProcessHandle> maven(ProcessHandle process) {
    String command = process.info().commandLine().orElse("");
    if (command.contains("-Dmvnd.home=")) {
      return Optional.empty();
    }
    return command.contains("-Dclassworlds.conf=") || command.contains(".MavenWrapperMain")
        ? Optional.of(process)
        : process.parent().flatMap(BuildDatabase::maven);
  }

  private static boolean isAlive(Path directory) {
    try (FileChannel file = FileChannel.open(directory.resolve(ALIVE))) {
      return file.tryLock(0, Long.MAX_VALUE, /* shared= */ true) == null;
    } catch (IOException e) {
      return false;
    }
  }
}
