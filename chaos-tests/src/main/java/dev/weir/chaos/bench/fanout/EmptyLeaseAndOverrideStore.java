package dev.weir.chaos.bench.fanout;

import dev.weir.messages.Call;
import dev.weir.node.overrides.OverrideSet;
import dev.weir.node.overrides.OverrideStore;
import dev.weir.node.overrides.RegionOverride;
import dev.weir.node.store.LeaseOutcome;
import dev.weir.node.store.LeaseRow;
import dev.weir.node.store.LeaseTable;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Tables for a single node: every lease is granted and no override exists. */
final class EmptyLeaseAndOverrideStore implements LeaseTable, OverrideStore {

  private static final LeaseOutcome GIVEN = new LeaseOutcome(true, Optional.empty());

  @Override
  public CompletionStage<LeaseOutcome> insert(int worker, LeaseRow wanted, Call call) {
    return CompletableFuture.completedStage(GIVEN);
  }

  @Override
  public CompletionStage<LeaseOutcome> take(int worker, LeaseRow last, LeaseRow wanted, Call call) {
    return CompletableFuture.completedStage(GIVEN);
  }

  @Override
  public CompletionStage<LeaseOutcome> renew(int worker, LeaseRow wanted, Call call) {
    return CompletableFuture.completedStage(GIVEN);
  }

  @Override
  public CompletionStage<Map<Integer, LeaseRow>> read(Call call) {
    return CompletableFuture.completedStage(Map.of());
  }

  @Override
  public CompletionStage<OverrideSet> read() {
    return CompletableFuture.completedStage(OverrideSet.NONE);
  }

  @Override
  public CompletionStage<?> write(RegionOverride override) {
    return CompletableFuture.completedStage(override);
  }
}
