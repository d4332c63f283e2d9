package dev.weir.node.chat.store;

import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.Settings;

/** Decides how large writes are split into statements. */
public record WriteLimits(
    int batchRows, int batchBytes, int concurrency, int bulkBuckets, int knownBuckets) {

  public static final ConfigSection KEYS = new ConfigSection("Database writes");

  private static final ConfigKey<Integer> BATCH_ROWS =
      KEYS.number("database.writes.batch-rows", 100, 1, 1_000, "messages")
          .help("The most messages in one batch of an import.");
  private static final ConfigKey<Integer> BATCH_BYTES =
      KEYS.number("database.writes.batch-bytes", 32_768, 1_024, 1_048_576, "bytes")
          .help(
              "The largest batch of an import. A larger message is written alone. Lower it if the"
                  + " database rejects batches as too large.");
  private static final ConfigKey<Integer> CONCURRENCY =
      KEYS.number("database.writes.concurrency", 8, 1, 64, "statements")
          .help("The most concurrent statements of one request.");
  private static final ConfigKey<Integer> BULK_BUCKETS =
      KEYS.number("database.writes.bulk-buckets", 16, 1, 256, "partitions")
          .help("The most partitions that one step of a bulk deletion handles.");
  private static final ConfigKey<Integer> KNOWN_BUCKETS =
      KEYS.number("database.writes.known-buckets", 100_000, 0, 10_000_000, "partitions")
          .help(
              "The size of the cache of indexed partitions. A hit saves an index write. Raise it"
                  + " if a node writes to more partitions at a time.");

  public static final WriteLimits DEFAULT = read(Settings.defaults());

  /** Reads the {@link #KEYS}. */
  public static WriteLimits read(Settings settings) {
    return new WriteLimits(
        settings.get(BATCH_ROWS),
        settings.get(BATCH_BYTES),
        settings.get(CONCURRENCY),
        settings.get(BULK_BUCKETS),
        settings.get(KNOWN_BUCKETS));
  }
}
