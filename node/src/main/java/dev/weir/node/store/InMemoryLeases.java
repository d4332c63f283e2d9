package dev.weir.node.store;

import dev.weir.messages.Call;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** One region's worker leases in memory. Returns completed stages. Thread-safe. */
public final class InMemoryLeases implements LeaseTable {
  private final Map<Integer, LeaseRow> rows = new HashMap<>();

  @Override
  public synchronized CompletionStage<LeaseOutcome> insert(int worker, LeaseRow wanted, Call call) {
    return outcome(worker, rows.putIfAbsent(worker, wanted) == null);
  }

  @Override
  public synchronized CompletionStage<LeaseOutcome> take(
      int worker, LeaseRow last, LeaseRow wanted, Call call) {
    return outcome(worker, rows.replace(worker, last, wanted));
  }

  @Override
  public synchronized CompletionStage<LeaseOutcome> renew(int worker, LeaseRow wanted, Call call) {
    LeaseRow row = rows.get(worker);
    return row != null
            && row.holder().equals(wanted.holder())
            && row.sinceMicros() <= wanted.sinceMicros()
            && row.untilMicros() <= wanted.untilMicros()
        ? take(
            worker, row, new LeaseRow(row.holder(), row.sinceMicros(), wanted.untilMicros()), call)
        : outcome(worker, false);
  }

  @Override
  public synchronized CompletionStage<Map<Integer, LeaseRow>> read(Call call) {
    return CompletableFuture.completedStage(Map.copyOf(rows));
  }

  private CompletionStage<LeaseOutcome> outcome(int worker, boolean applied) {
    return CompletableFuture.completedStage(
        new LeaseOutcome(
            applied, applied ? Optional.empty() : Optional.ofNullable(rows.get(worker))));
  }
}
