package dev.weir.node.chat.ids;

import dev.weir.client.ids.EighthGrant;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Ticker;
import dev.weir.node.chat.store.lease.LeaseRow;
import dev.weir.node.chat.store.lease.LeaseSlots;
import dev.weir.node.chat.store.lease.LeaseTable;
import dev.weir.node.chat.store.lease.WorkerLeases;
import io.micrometer.core.instrument.MeterRegistry;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;

/**
 * Counts the worker numbers that clients can still lease to generate unique message ids. It also
 * counts the free eighths, each 128 of a number's 1,024 ids per millisecond. The counts come from
 * the lease table, because any node grants and renews leases.
 *
 * <p>A scrape starts the table's read and reports the latest count. It never waits for the
 * database, and a node without a scraper reads nothing. Thread-safe.
 */
public final class FreeWorkerNumbers {

  /** The least time between two reads of the table. */
  static final Duration INTERVAL = Duration.ofSeconds(30);

  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  private record Counts(double numbers, double eighths) {}

  private static final Counts UNKNOWN = new Counts(Double.NaN, Double.NaN);

  private final LeaseTable table;
  private final InstantSource wall;
  private final Ticker ticker;
  private Deadline nextRead;
  private volatile Counts free = UNKNOWN;

  private FreeWorkerNumbers(LeaseTable table, InstantSource wall, Ticker ticker) {
    this.table = table;
    this.wall = wall;
    this.ticker = ticker;
    this.nextRead = new Deadline(ticker.nanos());
  }

  /** Registers the gauges. */
  public static void register(
      MeterRegistry registry, LeaseTable table, InstantSource wall, Ticker ticker) {
    FreeWorkerNumbers free = new FreeWorkerNumbers(table, wall, ticker);
    LeaseMetrics.FREE.observe(registry, () -> free.latest().numbers());
    LeaseMetrics.FREE_EIGHTHS.observe(registry, () -> free.latest().eighths());
  }

  private synchronized Counts latest() {
    if (nextRead.hasPassed(ticker)) {
      nextRead = Deadline.in(INTERVAL, ticker);
      var _ =
          table
              .read(Call.by(Deadline.in(TIMEOUT, ticker)).at(ReadLevel.EVENTUAL))
              .whenComplete((rows, failure) -> free = failure == null ? count(rows) : UNKNOWN);
    }
    return free;
  }

  private Counts count(Map<Integer, LeaseRow> rows) {
    long nowMicros = TimeUnit.MILLISECONDS.toMicros(wall.millis());
    IntFunction<Optional<LeaseRow>> lease =
        slot -> Optional.ofNullable(rows.get(slot)).filter(row -> !row.isOver(nowMicros));
    int numbers = 0;
    int eighths = 0;
    for (int worker = 0; worker < WorkerLeases.FOR_CLIENTS; worker++) {
      Optional<LeaseRow> number = lease.apply(worker);
      numbers += number.isEmpty() ? 1 : 0;
      if (number.isEmpty() || number.get().isDivided()) {
        for (int eighth = 0; eighth < EighthGrant.PER_WORKER; eighth++) {
          eighths += lease.apply(LeaseSlots.of(worker, eighth)).isEmpty() ? 1 : 0;
        }
      }
    }
    return new Counts(numbers, eighths);
  }
}
