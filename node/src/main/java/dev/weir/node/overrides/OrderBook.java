package dev.weir.node.overrides;

import dev.weir.topology.Region;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The overrides in effect on this node. They come from the database and from the bridge, so they
 * also reach a region whose database is down. Overrides that the database lacks are written as soon
 * as it answers.
 *
 * <p>Thread-safe. Only {@link #give} blocks.
 */
public final class OrderBook implements AutoCloseable {

  private static final Logger log = LoggerFactory.getLogger(OrderBook.class);
  private static final Duration EVERY = Duration.ofSeconds(2);

  private static final Duration PATIENCE = Duration.ofSeconds(2);

  private final Region home;
  private final OrderTable table;
  private final InstantSource wall;
  private final ScheduledExecutorService scheduler;
  private final AtomicReference<Orders> known = new AtomicReference<>(Orders.NONE);

  /** Confined to the scheduler's thread. */
  private Orders told = Orders.NONE;

  private OrderBook(
      Region home, OrderTable table, InstantSource wall, ScheduledExecutorService scheduler) {
    this.home = home;
    this.table = table;
    this.wall = wall;
    this.scheduler = scheduler;
  }

  /**
   * Starts polling the store every two seconds.
   *
   * @param scheduler single-threaded; {@link #close} shuts it down
   */
  public static OrderBook open(
      Region home, OrderTable table, InstantSource wall, ScheduledExecutorService scheduler) {
    OrderBook book = new OrderBook(home, table, wall, scheduler);
    var _ =
        scheduler.scheduleWithFixedDelay(book::look, 0, EVERY.toMillis(), TimeUnit.MILLISECONDS);
    return book;
  }

  /** Returns each region's latest override, including expired ones. */
  public Orders known() {
    return known.get();
  }

  /** Returns the percentage of client requests that the local region must send elsewhere. */
  public int awayShare() {
    return known.get().of(home).map(order -> order.awayShare(wall.instant())).orElse(0);
  }

  /** Returns the numbers of the regions that are declared lost. */
  public Set<Integer> lost() {
    Instant now = wall.instant();
    return known.get().all().stream()
        .filter(order -> order.isLost(now))
        .map(Order::number)
        .collect(Collectors.toUnmodifiableSet());
  }

  /**
   * Returns the revision for a new override: the current time, or above the latest known revision.
   */
  public long nextRevision(Region region) {
    Instant now = wall.instant();
    long micros = TimeUnit.SECONDS.toMicros(now.getEpochSecond()) + now.getNano() / 1_000;
    return Math.max(micros, known.get().of(region).map(order -> order.revision() + 1).orElse(0L));
  }

  /** Adopts those of {@code others} that are newer than the known overrides. */
  public void learn(Orders others) {
    Orders before = known.getAndAccumulate(others, Orders::merge);
    for (Order order : others.newerThan(before)) {
      log.info("an order of {} obeyed from now on: {}", order.by(), order);
    }
  }

  /**
   * Applies an override at once, and waits up to two seconds for the database to store it.
   *
   * @return whether it is stored; if not, the write is retried
   */
  public boolean give(Order order) {
    try {
      var _ = obey(order).toCompletableFuture().get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
      return true;
    } catch (ExecutionException | TimeoutException e) {
      log.warn("an order is not in the database yet: {}", e.toString());
      return false;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  /**
   * Applies an override at once. Completes when the database has stored it; a failed write is
   * retried.
   */
  public CompletionStage<?> obey(Order order) {
    learn(Orders.of(List.of(order)));
    return table.write(order);
  }

  private void look() {
    try {
      var _ =
          table
              .read()
              .whenComplete((kept, failure) -> {
                if (failure == null) {
                  reconcile(kept);
                } else {
                  log.debug("orders could not be read: {}", failure.toString());
                }
              });
      sayExpired();
    } catch (RuntimeException e) {
      log.warn("orders could not be read", e);
    }
  }

  private void reconcile(Orders kept) {
    learn(kept);
    for (Order order : known.get().newerThan(kept)) {
      var _ =
          table
              .write(order)
              .whenComplete((done, failure) -> {
                if (failure != null) {
                  log.debug("an order could not be kept yet: {}", failure.toString());
                }
              });
    }
  }

  private void sayExpired() {
    Instant now = wall.instant();
    for (Order order : known.get().all()) {
      if (order.hasExpired(now) && told.of(order.region()).filter(order::equals).isEmpty()) {
        log.info("an order has expired and is obeyed no more: {}", order);
        told = told.merge(Orders.of(List.of(order)));
      }
    }
  }

  /** Stops polling. */
  @Override
  public void close() {
    scheduler.shutdownNow();
  }
}
