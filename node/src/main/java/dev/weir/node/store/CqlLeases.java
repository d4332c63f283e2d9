package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.Call;
import dev.weir.messages.MessageId;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The {@code worker_leases} rows of one region. */
final class CqlLeases implements LeaseTable {

  /** Fits every possible row of every region. */
  private static final int PAGE = (MessageId.MAX_REGION + 1) * (MessageId.MAX_WORKER + 1);

  private final CqlExecutor database;
  private final int region;
  private final PreparedStatement insert;
  private final PreparedStatement take;
  private final PreparedStatement renew;
  private final PreparedStatement select;

  /** Blocks: prepares statements. */
  CqlLeases(CqlExecutor database, int region) {
    this.database = database;
    this.region = region;
    insert =
        database.prepare(
            "INSERT INTO worker_leases (region, worker, holder, since, until)"
                + " VALUES (?, ?, ?, ?, ?) IF NOT EXISTS");
    take =
        database.prepare(
            "UPDATE worker_leases SET holder = ?, since = ?, until = ?"
                + " WHERE region = ? AND worker = ?"
                + " IF holder = ? AND since = ? AND until = ?");
    renew =
        database.prepare(
            "UPDATE worker_leases SET until = ? WHERE region = ? AND worker = ?"
                + " IF holder = ? AND since <= ? AND until <= ?");
    select = database.prepare("SELECT region, worker, holder, since, until FROM worker_leases");
  }

  @Override
  public CompletionStage<LeaseOutcome> insert(int worker, LeaseRow wanted, Call call) {
    return change(
        insert.bind(region, worker, wanted.holder(), wanted.sinceMicros(), wanted.untilMicros()),
        call);
  }

  @Override
  public CompletionStage<LeaseOutcome> take(int worker, LeaseRow last, LeaseRow wanted, Call call) {
    return change(
        take.bind(
            wanted.holder(),
            wanted.sinceMicros(),
            wanted.untilMicros(),
            region,
            worker,
            last.holder(),
            last.sinceMicros(),
            last.untilMicros()),
        call);
  }

  /** The conditions keep a node with a slow clock from shortening or backdating the lease. */
  @Override
  public CompletionStage<LeaseOutcome> renew(int worker, LeaseRow wanted, Call call) {
    long until = wanted.untilMicros();
    return change(
        renew.bind(until, region, worker, wanted.holder(), wanted.sinceMicros(), until), call);
  }

  @Override
  public CompletionStage<Map<Integer, LeaseRow>> read(Call call) {
    return database
        .rows(select.bind().setPageSize(PAGE), call)
        .thenApply(found -> {
          Map<Integer, LeaseRow> rows = new HashMap<>();
          for (Row row : found) {
            if (row.getInt("region") == region) {
              LeaseRow.of(row).ifPresent(lease -> rows.put(row.getInt("worker"), lease));
            }
          }
          return rows;
        });
  }

  private CompletionStage<LeaseOutcome> change(BoundStatement statement, Call call) {
    return database.writeIf(statement, call).thenApply(LeaseOutcome::of);
  }
}
