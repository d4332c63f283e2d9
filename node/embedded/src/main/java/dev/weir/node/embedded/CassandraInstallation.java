package dev.weir.node.embedded;

import dev.weir.node.embedded.DatabaseException.Reason;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Locates Cassandra's jars, and the directory for the launcher jar and the start-up cache.
 *
 * @param jars the directory with Cassandra and its libraries
 * @param cache shared between processes; may be deleted unless a database is starting
 * @param java11 the home of a JDK 11 that runs Cassandra; empty for this process's JDK
 */
public record CassandraInstallation(Path jars, Path cache, Optional<Path> java11) {
  /** The system property that names Weir's directory: the checkout or the unpacked archive. */
  public static final String HOME_PROPERTY = "weir.home";

  private static final String CACHE = "cassandra-launcher";

  public CassandraInstallation {
    jars = jars.toAbsolutePath().normalize();
    cache = cache.toAbsolutePath().normalize();
  }

  /** An installation that runs on this process's JDK. */
  public CassandraInstallation(Path jars, Path cache) {
    this(jars, cache, Optional.empty());
  }

  /**
   * The installation under Weir's directory, which the system property {@value #HOME_PROPERTY}
   * names.
   */
  public static CassandraInstallation located() {
    String home = System.getProperty(HOME_PROPERTY);
    if (home == null) {
      throw new DatabaseException(
          Reason.JARS_MISSING,
          "the system property weir.home is not set, so Cassandra's jars cannot be found; start"
              + " with the weir command, or give -Dweir.home=<installation>");
    }
    return under(Path.of(home));
  }

  /**
   * Returns the installation in a checkout or an installed directory. Only a checkout holds its own
   * cache, because an installed directory belongs to its package.
   */
  static CassandraInstallation under(Path home) {
    Path installed = home.resolve("cassandra");
    Path built = home.resolve("node/embedded/target/cassandra");
    return Files.isDirectory(installed) || !Files.isDirectory(built)
        ? new CassandraInstallation(installed, WorkDirectories.ofUser(CACHE))
        : new CassandraInstallation(built, WorkDirectories.writable(built.resolveSibling(CACHE)));
  }

  /** Returns Cassandra's jars, sorted, because the start-up cache depends on their order. */
  List<Path> sortedJars() {
    if (Files.isDirectory(jars)) {
      try (Stream<Path> files = Files.list(jars)) {
        List<Path> found = files.filter(file -> file.toString().endsWith(".jar")).sorted().toList();
        if (found.stream().anyMatch(CassandraInstallation::isCassandra)) {
          return found;
        }
      } catch (IOException e) {
        throw new DatabaseException(Reason.SYSTEM_REFUSED, "cannot list " + jars, e);
      }
    }
    throw new DatabaseException(Reason.JARS_MISSING, "no Cassandra in " + jars);
  }

  private static boolean isCassandra(Path jar) {
    return jar.getFileName().toString().startsWith("cassandra-all-");
  }
}
