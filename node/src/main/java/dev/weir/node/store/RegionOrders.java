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
final class RegionOrders implements OverrideStore {

  private final SelectOrders select;
  private final InsertOrder insert;
  private final Ticker ticker;
  private final Duration timeout;

  /** Blocks: prepares statements. */
  RegionOrders(Database database, Ticker ticker, Duration timeout) {
    this.select = new SelectOrders(database);
    this.insert = new InsertOrder(database);
    this.ticker = ticker;
    this.timeout = timeout;
  }

  @Override
  public CompletionStage<OverrideSet> read() {
    return select.ask(call());
  }

  @Override
  public CompletionStage<?> write(RegionOverride order) {
    return insert.ask(order, call());
  }

  private Call call() {
    return Call.by(Deadline.in(timeout, ticker));
  }
}
