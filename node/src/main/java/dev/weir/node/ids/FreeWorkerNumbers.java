package dev.weir.node.ids;

import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Ticker;
import dev.weir.node.store.LeaseRow;
import dev.weir.node.store.LeaseTable;
import dev.weir.node.store.WorkerLeases;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * Counts the worker numbers that clients can still lease. Only the lease table knows, because any
 * node grants and renews leases.
 *
 * <p>A scrape starts the table's read and reports the latest count. It never waits for the
 * database, and a node without a scraper reads nothing. Thread-safe.
 */
public final class FreeWorkerNumbers {

  /** The least time between two reads of the table. */
  static final Duration INTERVAL = Duration.ofSeconds(30);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private final LeaseTable table;
  private final InstantSource wall;
  private final Ticker ticker;
  private Deadline nextRead;
  private volatile double free = Double.NaN;

  private FreeWorkerNumbers(LeaseTable table, InstantSource wall, Ticker ticker) {
    this.table = table;
    this.wall = wall;
    this.ticker = ticker;
    this.nextRead = new Deadline(ticker.nanos());
  }

  /** Registers the gauge. */
  public static void register(
      MeterRegistry registry, LeaseTable table, InstantSource wall, Ticker ticker) {
    LeaseMetrics.FREE.observe(registry, new FreeWorkerNumbers(table, wall, ticker)::latest);
  }

  private synchronized double latest() {
    if (nextRead.hasPassed(ticker)) {
      nextRead = Deadline.in(INTERVAL, ticker);
      var _ =
          table
              .read(Call.by(Deadline.in(TIMEOUT, ticker)).at(ReadLevel.EVENTUAL))
              .whenComplete((rows, failure) -> free = failure == null ? count(rows) : Double.NaN);
    }
    return free;
  }

  private double count(Map<Integer, LeaseRow> rows) {
    long nowMicros = TimeUnit.MILLISECONDS.toMicros(wall.millis());
    long leased =
        rows.entrySet().stream()
            .filter(row -> row.getKey() < WorkerLeases.FOR_CLIENTS)
            .filter(row -> !row.getValue().isOver(nowMicros))
            .count();
    return (double) (WorkerLeases.FOR_CLIENTS - leased);
  }
}
