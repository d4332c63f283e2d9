package dev.weir.node.failover.catchup;

import dev.weir.node.failover.decision.JournalEntry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** Repairs the users' partitions by reading them from all replicas. Does not block. */
@FunctionalInterface
public interface ReadRepair {

  /** What the read of a page has shown. */
  sealed interface Result {}

  /** All replicas have the partition's data, or its table is dropped. */
  record Repaired() implements Result {}

  /** The partition has further rows. */
  record MorePages(Supplier<CompletionStage<Result>> next) implements Result {}

  /** Reads cannot repair this table until an operator acts. */
  record Impossible(String reason) implements Result {}

  /** Reads the first page. After a failure, the same read may succeed later. */
  CompletionStage<Result> read(JournalEntry entry);

  /**
   * Fails while the replicas differ in their schema, because a read would skip the newer columns.
   */
  default CompletionStage<?> checkSchema() {
    return CompletableFuture.completedFuture(true);
  }
}
