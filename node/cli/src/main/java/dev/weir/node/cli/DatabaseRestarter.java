package dev.weir.node.cli;

import dev.weir.node.embedded.DatabaseException;
import dev.weir.node.embedded.EmbeddedCassandra;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Restarts a node of the embedded Cassandra that has exited, as soon as its disk has free space.
 *
 * <p>A full disk is the usual cause: Cassandra stops after a failed write to its commit log.
 */
public final class DatabaseRestarter implements AutoCloseable {

  private static final Logger LOG = LoggerFactory.getLogger(DatabaseRestarter.class);
  private static final Duration CHECK = Duration.ofSeconds(1);
  private static final long STOP_SECONDS = 30;

  /** The maximum size of the commit log. */
  private static final long MIN_FREE_MEGABYTES = 64;

  private final EmbeddedCassandra database;
  private final String member;
  private final ScheduledExecutorService thread = PeriodicTask.newThread("database-restarter");

  /** Keeps the same error from being logged each second. */
  private String lastLogged = "";

  private DatabaseRestarter(EmbeddedCassandra database, String member) {
    this.database = database;
    this.member = member;
  }

  /** Starts watching a running member. Close the restarter before the database. */
  public static DatabaseRestarter of(EmbeddedCassandra database, String member) {
    DatabaseRestarter restarter = new DatabaseRestarter(database, member);
    PeriodicTask.schedule(restarter.thread, CHECK, CHECK, restarter::check);
    return restarter;
  }

  private void check() {
    if (database.isRunning(member)) {
      lastLogged = "";
      return;
    }
    if (lastLogged.isEmpty()) {
      logOnce("the embedded database has exited with " + database.describeExit(member));
    }
    Path directory = database.spec().directory().resolve(member).toAbsolutePath();
    long freeMegabytes = directory.toFile().getUsableSpace() >> 20;
    if (freeMegabytes < MIN_FREE_MEGABYTES) {
      logOnce(
          "the disk of %s is full, so the embedded database has stopped; it starts again when %d MB are free"
              .formatted(directory, MIN_FREE_MEGABYTES));
      return;
    }
    try {
      database.restart(member);
      LOG.warn("the embedded database is running again");
      lastLogged = "";
    } catch (DatabaseException e) {
      logOnce("the embedded database failed to start: " + e.getMessage());
    }
  }

  private void logOnce(String what) {
    if (!what.equals(lastLogged)) {
      lastLogged = what;
      LOG.error(what);
    }
  }

  /** Also interrupts a restart in progress. */
  @Override
  public void close() {
    thread.shutdownNow();
    try {
      if (!thread.awaitTermination(STOP_SECONDS, TimeUnit.SECONDS)) {
        LOG.warn("the embedded database is still starting");
      }
    } catch (InterruptedException _) {
      Thread.currentThread().interrupt();
    }
  }
}
