package dev.weir.node.store;

import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.Ticker;
import dev.weir.node.overrides.OverrideSet;
import dev.weir.node.overrides.OverrideStore;
import dev.weir.node.overrides.RegionOverride;
import java.time.Duration;
import java.util.concurrent.CompletionStage;

/** The {@code region_orders} table, which holds the latest override of each region. */
final class CqlOverrides implements OverrideStore {

  private final SelectOrders select;
  private final InsertOrder insert;
  private final Ticker ticker;
  private final Duration timeout;

  /** Blocks: prepares statements. */
  CqlOverrides(CqlExecutor database, Ticker ticker, Duration timeout) {
    this.select = new SelectOrders(database);
    this.insert = new InsertOrder(database);
    this.ticker = ticker;
    this.timeout = timeout;
  }

  @Override
  public CompletionStage<OverrideSet> read() {
    return select.execute(call());
  }

  @Override
  public CompletionStage<?> write(RegionOverride override) {
    return insert.execute(override, call());
  }

  private Call call() {
    return Call.by(Deadline.in(timeout, ticker));
  }
}
