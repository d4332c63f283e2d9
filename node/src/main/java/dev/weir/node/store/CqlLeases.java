package dev.weir.node.store;

import dev.weir.messages.Call;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** The {@code worker_leases} rows of one region. */
final class CqlLeases implements LeaseTable {

  private final int region;
  private final InsertLease insert;
  private final TakeLease take;
  private final RenewLease renew;
  private final SelectLeases select;

  /** Blocks: prepares statements. */
  CqlLeases(CqlExecutor database, int region) {
    this.region = region;
    this.insert = new InsertLease(database);
    this.take = new TakeLease(database);
    this.renew = new RenewLease(database);
    this.select = new SelectLeases(database);
  }

  @Override
  public CompletionStage<LeaseOutcome> insert(int worker, LeaseRow wanted, Call call) {
    return insert.execute(region, worker, wanted, call);
  }

  @Override
  public CompletionStage<LeaseOutcome> take(int worker, LeaseRow last, LeaseRow wanted, Call call) {
    return take.execute(region, worker, last, wanted, call);
  }

  @Override
  public CompletionStage<LeaseOutcome> renew(int worker, LeaseRow wanted, Call call) {
    return renew.execute(region, worker, wanted, call);
  }

  @Override
  public CompletionStage<Map<Integer, LeaseRow>> read(Call call) {
    return select.execute(region, call);
  }
}
