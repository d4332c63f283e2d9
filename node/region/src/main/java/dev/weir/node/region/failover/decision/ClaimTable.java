package dev.weir.node.region.failover.decision;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;

/**
 * Stores the {@link Claim} rows through which a region's nodes agree where {@code LOCAL_*}
 * statements run. The rows are on a quorum of the failover region's database, which stays available
 * in a local outage. Does not block. A failed write may take effect at any later time.
 */
public interface ClaimTable {

  CompletionStage<Claims> read();

  /** Reads only these processes' claims. */
  CompletionStage<Claims> read(Set<Long> holders);

  /** Stores all but {@link Claim#repaired}, unless the row has a higher version. */
  CompletionStage<?> write(Claim claim);

  /** Raises each row's {@link Claim#repaired} to the given claim's outage, atomically. */
  CompletionStage<?> markRepaired(List<Claim> claims);

  /** Deletes a row for good. */
  CompletionStage<?> delete(long holder);
}
