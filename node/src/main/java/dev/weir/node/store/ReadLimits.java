package dev.weir.node.store;

import java.util.ArrayList;

/**
 * Limits on the database work for one page. A page that reaches a limit is returned as partial.
 *
 * @param maxBucketReads {@code database.reads.max-bucket-reads}: reads of message partitions, 2 to
 *     256; the index adds one or two
 * @param concurrency {@code database.reads.concurrency}: buckets read in parallel after the first,
 *     1 to 16
 * @param rowBudget {@code database.reads.row-budget}: rows read, including orphan edits, 1,100 to
 *     100,000
 * @param fetchRows {@code database.reads.fetch-rows}: rows per fetch, 16 to 1,001; bounds a read's
 *     memory, together with the largest body
 * @param scrubs {@code database.reads.scrubs}: orphan edits that one read removes in the
 *     background, 0 to 1,000
 */
public record ReadLimits(
    int maxBucketReads, int concurrency, int rowBudget, int fetchRows, int scrubs) {

  public static final ReadLimits DEFAULT = new ReadLimits(16, 2, 4_000, 256, 8);

  public ReadLimits {
    var problems = new ArrayList<String>();
    StoreSettings.within(problems, "database.reads.max-bucket-reads", maxBucketReads, 2, 256);
    StoreSettings.within(problems, "database.reads.concurrency", concurrency, 1, 16);
    StoreSettings.within(problems, "database.reads.row-budget", rowBudget, 1_100, 100_000);
    StoreSettings.within(problems, "database.reads.fetch-rows", fetchRows, 16, 1_001);
    StoreSettings.within(problems, "database.reads.scrubs", scrubs, 0, 1_000);
    StoreSettings.refuse(problems);
  }

  public ReadLimits withMaxBucketReads(int reads) {
    return new ReadLimits(reads, concurrency, rowBudget, fetchRows, scrubs);
  }
}
