package dev.weir.test.cassandra;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;

import dev.weir.node.embedded.CassandraInstallation;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import dev.weir.node.embedded.DatabaseTuning;
import dev.weir.node.embedded.EmbeddedCassandra;
import dev.weir.test.launcher.CacheDirectory;
import dev.weir.test.launcher.ParentPipe;
import dev.weir.test.launcher.ReservedPort;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * The main class of the process that runs a {@link BuildDatabase}. It outlives the test JVM that
 * starts it. When the owner exits, it kills Cassandra and deletes the data.
 */
final class CassandraSupervisor {
  private static final String MEMBER = "cassandra";
  private static final int HEAP_MEGABYTES = 1_024;
  private static final long POLL_MILLIS = 100;
  private static final long STOP_MILLIS = 30_000;

  private CassandraSupervisor() {}

  /**
   * Serves one request: the owner's process id, then the directories of the jars, the data, and the
   * logs of a failure.
   */
  public static void main(String[] arguments) throws IOException {
    ParentPipe parent = new ParentPipe();
    List<String> request = parent.next();
    Path directory = Path.of(request.get(2));
    Thread main = Thread.currentThread();
    Runtime.getRuntime().addShutdownHook(new Thread(() -> cleanUp(main, directory)));
    exitWith(ProcessHandle.of(Long.parseLong(request.get(0))).orElseThrow());
    try (FileChannel alive =
        FileChannel.open(directory.resolve(BuildDatabase.ALIVE), CREATE, WRITE)) {
      alive.lock();
      EmbeddedCassandra database = start(Path.of(request.get(1)), directory);
      parent.done();
      sleepWhile(() -> database.isRunning(MEMBER));
    } catch (IOException | RuntimeException e) {
      parent.failed(new IllegalStateException(e + "\nThe logs are kept in " + request.get(3)));
    }
    if (!main.isInterrupted()) {
      Path kept = Path.of(request.get(3));
      CacheDirectory.delete(kept);
      directory.resolve(MEMBER).resolve("logs").toFile().renameTo(kept.toFile());
    }
  }

  private static DatabaseTuning tuning() {
    DatabaseTuning tuning =
        DatabaseTuning.DEFAULT
            .disposable(HEAP_MEGABYTES)
            .withYaml("materialized_views_enabled", "true")
            // Cassandra's default, which sets the largest write to 16 MiB.
            .withYaml("commitlog_segment_size", "32MiB")
            .withYaml("commitlog_total_space", "256MiB");
    // A stalled build machine must not fail a statement.
    for (String kind :
        List.of(
            "request",
            "read_request",
            "range_request",
            "write_request",
            "counter_write_request",
            "cas_contention",
            "native_transport")) {
      tuning = tuning.withYaml(kind + "_timeout", "30s");
    }
    return tuning;
  }

  private static EmbeddedCassandra start(Path jars, Path directory) throws IOException {
    try (ReservedPort cql = new ReservedPort();
        ReservedPort storage = new ReservedPort()) {
      var member =
          new CassandraMember(
              MEMBER,
              ReservedPort.HOST,
              cql.number(),
              storage.number(),
              CassandraServer.DATACENTER,
              "rack1");
      EmbeddedCassandra database =
          EmbeddedCassandra.start(
              new DatabaseSpec("test", List.of(member), directory, tuning()),
              new CassandraInstallation(jars, jars.resolve("launcher")));
      Files.createDirectories(directory.resolve(BuildDatabase.PORT + "/" + cql.number()));
      return database;
    }
  }

  /** Polls, because {@link ProcessHandle#onExit} notices a foreign exit up to five seconds late. */
  private static void exitWith(ProcessHandle owner) {
    Thread watcher =
        new Thread(
            () -> {
              sleepWhile(owner::isAlive);
              System.exit(0);
            },
            "owner-watcher");
    watcher.setDaemon(true);
    watcher.start();
  }

  private static void sleepWhile(BooleanSupplier condition) {
    try {
      while (condition.getAsBoolean()) {
        Thread.sleep(POLL_MILLIS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private static void cleanUp(Thread main, Path directory) {
    // Listed first, because a Cassandra that trains its start-up cache has a child process that
    // outlives it.
    List<ProcessHandle> descendants = ProcessHandle.current().descendants().toList();
    // An interrupted training is repeated by the next build; a killed one counts as failed.
    main.interrupt();
    try {
      main.join(STOP_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    descendants.forEach(ProcessHandle::destroyForcibly);
    ProcessHandle.current()
        .children()
        .forEach(child -> {
          child.destroyForcibly();
          child.onExit().join();
        });
    CacheDirectory.delete(directory);
  }
}
