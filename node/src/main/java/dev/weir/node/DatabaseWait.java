package dev.weir.node;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.node.config.NodeConfig;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import dev.weir.node.store.CqlStore;
import dev.weir.node.store.PendingStore;
import dev.weir.node.store.driver.ConnectErrors;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.net.ConnectException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Opens a node's store, and closes it. If the database is still down after {@code database.wait}, a
 * node with other regions starts without it, and a thread goes on trying.
 */
final class DatabaseWait implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(Node.class);

  /** Errors of a database that is still starting or being restored. */
  private static final Set<ErrorCode> TRANSIENT_ERRORS =
      Set.of(ErrorCode.DATABASE_UNREACHABLE, ErrorCode.UNAVAILABLE);

  private static final Duration STEP = Duration.ofMillis(250);

  /** Bounds the delay of a stop signal. */
  private static final Duration MAX_PAUSE = Duration.ofSeconds(1);

  private final NodeConfig config;
  private final Supplier<CqlStore> opener;
  private final Ticker ticker;
  private final PendingStore store;
  private String logged = "";

  /** Guarded by this, as is {@code stopped}. */
  private final List<Consumer<CqlStore>> waiting = new ArrayList<>();

  private boolean stopped;

  DatabaseWait(NodeConfig config, Supplier<CqlStore> opener, Ticker ticker) {
    this.config = config;
    this.opener = opener;
    this.ticker = ticker;
    this.store = new PendingStore(config.store().connection(), config.workerRegion());
  }

  PendingStore store() {
    return store;
  }

  /** Retries transient errors for up to {@code database.wait}. Blocks. */
  void await(BooleanSupplier cancelled) {
    long deadlineNanos = ticker.nanos() + config.databaseWait().toNanos();
    while (!cancelled.getAsBoolean()) {
      try {
        open();
        return;
      } catch (WeirException e) {
        boolean late = ticker.nanos() - deadlineNanos >= 0;
        if (late && !config.regions().isEmpty() && ConnectErrors.isOutage(e)) {
          log.warn(
              "starting without the database, to serve through another region: {}. {}",
              e.getMessage(),
              e.advice());
          return;
        }
        if (late || !TRANSIENT_ERRORS.contains(e.code())) {
          throw e;
        }
        logOnce(e);
        pause(deadlineNanos);
      }
    }
    throw new CancellationException();
  }

  /** Runs an action now, or else on the thread that opens the store. */
  synchronized void whenOpen(Consumer<CqlStore> action) {
    store.opened().ifPresentOrElse(action, () -> waiting.add(action));
  }

  /** Tries until the store opens. No action of {@link #whenOpen} runs once the result is closed. */
  AutoCloseable keepTrying() {
    if (store.opened().isPresent()) {
      return this::stop;
    }
    PeriodicTask tries = PeriodicTask.start("weir-database-wait", STEP, MAX_PAUSE, this::tryAgain);
    whenOpen(_ -> {
      log.info("the node has reached its database");
      tries.close();
    });
    return () -> {
      stop();
      tries.close();
    };
  }

  private synchronized void stop() {
    stopped = true;
  }

  private void tryAgain() {
    if (store.opened().isPresent() || allRefuse()) {
      return;
    }
    try {
      open();
    } catch (WeirException e) {
      // A starting database refuses logins and lacks tables for a moment, which must not take a
      // whole region out of service.
      store.setRefusal(
          Optional.of(e.getMessage()).filter(_ -> !TRANSIENT_ERRORS.contains(e.code())));
      logOnce(e);
    }
  }

  private void open() {
    CqlStore opened = opener.get();
    try {
      if (config.cql().isPresent()) {
        CqlEndpointFactory.requireMurmur3(opened.partitioner(), "remove cql.listen");
      }
      synchronized (this) {
        if (!stopped) {
          store.open(opened);
          waiting.forEach(action -> runLogged(action, opened));
        }
      }
    } finally {
      if (store.opened().isEmpty()) {
        opened.close();
      }
    }
  }

  private static void runLogged(Consumer<CqlStore> action, CqlStore opened) {
    try {
      action.accept(opened);
    } catch (RuntimeException e) {
      log.error("a component cannot use the database; restart the node", e);
    }
  }

  private void logOnce(WeirException failure) {
    if (!failure.getMessage().equals(logged)) {
      logged = failure.getMessage();
      log.info("waiting for the database: {}. {}", logged, failure.advice());
    }
  }

  /** Blocks for one step, and for further ones while every contact point refuses connections. */
  private void pause(long deadlineNanos) {
    long endNanos = ticker.nanos() + MAX_PAUSE.toNanos();
    do {
      LockSupport.parkNanos(STEP.toNanos());
    } while (ticker.nanos() - endNanos < 0 && ticker.nanos() - deadlineNanos < 0 && allRefuse());
  }

  /**
   * Whether every contact point refuses connections. This check saves building a driver session,
   * which takes processor time from a database that starts on the same machine.
   */
  private boolean allRefuse() {
    return config.store().connection().contactPoints().stream().allMatch(DatabaseWait::refuses);
  }

  private static boolean refuses(NodeAddress address) {
    try (Socket socket = new Socket()) {
      socket.connect(new InetSocketAddress(address.host(), address.port()), (int) STEP.toMillis());
      return false;
    } catch (ConnectException _) {
      return true;
    } catch (IOException _) {
      // The driver explains other failures.
      return false;
    }
  }

  @Override
  public void close() {
    store.opened().ifPresent(CqlStore::close);
  }
}
