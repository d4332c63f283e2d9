package dev.weir.node.failover.decision;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Stores the journals, which list the partitions that a region's nodes have written in the failover
 * region during an outage. It uses a quorum of the failover region's database. Only those
 * partitions need repair afterwards.
 *
 * <p>Each process has one journal, under the {@code holder} number of its {@link Claim}. Does not
 * block. A failed write may take effect at any later time.
 */
public interface JournalTable {

  /** The most entries of one read. */
  int PAGE = 1_000;

  /**
   * Completes with false until a node of this release has reached its own database and created the
   * table.
   */
  CompletionStage<Boolean> exists();

  /** Stores an entry, with a version of its holder's claim as the timestamp. */
  CompletionStage<?> add(long holder, long version, JournalEntry entry);

  /** Returns a bucket's next entries in order. A page that is not full is the last. */
  CompletionStage<List<JournalEntry>> read(long holder, int bucket, JournalEntry after);

  /** Deletes a bucket's entries up to the claim's outage. Those of a later outage stay. */
  CompletionStage<?> delete(Claim claim, int bucket);
}
