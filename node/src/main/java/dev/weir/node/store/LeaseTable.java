package dev.weir.node.store;

import dev.weir.messages.Call;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/**
 * One region's worker leases. Changes are atomic and serialized per worker number. After a failure,
 * a change may still be applied at any time.
 */
public interface LeaseTable {

  /** Inserts the row if none exists. */
  CompletionStage<LeaseOutcome> insert(int worker, LeaseRow wanted, Call call);

  /** Replaces the row if it still equals {@code last}. */
  CompletionStage<LeaseOutcome> take(int worker, LeaseRow last, LeaseRow wanted, Call call);

  /** Extends the holder's own lease, unless it starts or ends later than {@code wanted}. */
  CompletionStage<LeaseOutcome> renew(int worker, LeaseRow wanted, Call call);

  /** Reads all rows; they may be stale. */
  CompletionStage<Map<Integer, LeaseRow>> read(Call call);
}
