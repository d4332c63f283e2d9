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
   * Serves one request: the owner's process id, the directory of the jars, and that of the data.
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
      parent.failed(e);
    }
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
      DatabaseTuning tuning =
          DatabaseTuning.DEFAULT
              .disposable(HEAP_MEGABYTES)
              .withYaml("materialized_views_enabled", "true")
              // Cassandra's default, which sets the largest write to 16 MiB.
              .withYaml("commitlog_segment_size", "32MiB")
              .withYaml("commitlog_total_space", "256MiB");
      EmbeddedCassandra database =
          EmbeddedCassandra.start(
              new DatabaseSpec("test", List.of(member), directory, tuning),
              new CassandraInstallation(jars, jars.resolve("launcher")));
      Files.writeString(directory.resolve(BuildDatabase.PORT), Integer.toString(cql.number()));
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
    // Listed first, because a training member has a child that outlives it.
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
