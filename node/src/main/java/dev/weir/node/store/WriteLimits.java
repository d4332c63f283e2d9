package dev.weir.node.store;

import java.util.ArrayList;

/**
 * Limits for splitting large writes.
 *
 * @param batchRows {@code database.writes.batch-rows}: messages per batch, 1 to 1,000
 * @param batchBytes {@code database.writes.batch-bytes}: body bytes per batch, 1 KiB to 1 MiB; a
 *     larger message is written alone
 * @param concurrency {@code database.writes.concurrency}: statements in flight per request, 1 to 64
 * @param bulkBuckets {@code database.writes.bulk-buckets}: buckets per range deletion request, 1 to
 *     256
 * @param knownBuckets {@code database.writes.known-buckets}: cached index entries, 0 to 10,000,000,
 *     about 100 bytes each
 */
public record WriteLimits(
    int batchRows, int batchBytes, int concurrency, int bulkBuckets, int knownBuckets) {

  public static final WriteLimits DEFAULT = new WriteLimits(100, 32 * 1024, 8, 16, 100_000);

  public WriteLimits {
    var problems = new ArrayList<String>();
    StoreSettings.within(problems, "database.writes.batch-rows", batchRows, 1, 1_000);
    StoreSettings.within(problems, "database.writes.batch-bytes", batchBytes, 1_024, 1_048_576);
    StoreSettings.within(problems, "database.writes.concurrency", concurrency, 1, 64);
    StoreSettings.within(problems, "database.writes.bulk-buckets", bulkBuckets, 1, 256);
    StoreSettings.within(problems, "database.writes.known-buckets", knownBuckets, 0, 10_000_000);
    StoreSettings.refuse(problems);
  }

  public WriteLimits withBulkBuckets(int buckets) {
    return new WriteLimits(batchRows, batchBytes, concurrency, buckets, knownBuckets);
  }
}
