package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Call;
import dev.weir.messages.Durability;
import dev.weir.messages.Message;
import dev.weir.topology.ChannelId;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Writes messages and their bucket index entries. A write is acknowledged once both are stored,
 * because reads find messages through the index.
 *
 * <p>An index entry is sent with the bucket's messages or after them, never before: {@link
 * EmptyBucketCleanup} removes older entries of a bucket that is still empty.
 */
final class MessageAppender {

  /** Approximate size of a message in a batch, without its body. */
  private static final int ROW_BYTES = 64;

  /** Stays below the 5 KiB at which Cassandra logs a warning for a batch of several partitions. */
  private static final int MAX_MULTI_PARTITION_BYTES = 4_800;

  /** What Cassandra counts per row towards that limit, in addition to {@link #ROW_BYTES}. */
  private static final int CELL_METADATA_BYTES = 32;

  private final CqlExecutor database;
  private final MessageTable table;
  private final BucketIndex index;

  /** The buckets known to be indexed in the local region, and those indexed in every region. */
  private final Map<Durability, IndexedBucketCache> known = new EnumMap<>(Durability.class);

  private final WriteLimits limits;
  private final InstantSource wall;
  private final StoreEvents events;

  MessageAppender(
      CqlExecutor database,
      MessageTable table,
      BucketIndex index,
      WriteLimits limits,
      InstantSource wall,
      StoreEvents events) {
    this.database = database;
    this.table = table;
    this.index = index;
    for (Durability durability : Durability.values()) {
      known.put(durability, new IndexedBucketCache(limits.knownBuckets(), wall));
    }
    this.limits = limits;
    this.wall = wall;
    this.events = events;
  }

  CompletionStage<Acknowledged> append(Append request, Call call) {
    Bucket bucket = Bucket.of(request.id());
    CompletionStage<?> message =
        database.write(
            table.insert(request.channel(), request.id(), request.author(), request.body()), call);
    CompletionStage<?> kept =
        isKnown(request.channel(), bucket, call)
            ? message
            : StatementGroup.withIndex(
                message, index(List.of(new Bucket.Key(request.channel(), bucket)), call));
    return kept.thenApply(done -> new Acknowledged());
  }

  CompletionStage<Void> appendAll(List<AppendAll> requests, Call call) {
    List<Batch> batches = new ArrayList<>();
    List<Bucket.Key> unindexed = new ArrayList<>();
    for (AppendAll request : requests) {
      Map<Bucket, List<Message>> buckets = new TreeMap<>();
      for (Message message : request.messages()) {
        buckets.computeIfAbsent(Bucket.of(message.id()), _ -> new ArrayList<>()).add(message);
      }
      buckets.forEach((bucket, messages) -> {
        addPartition(batches, request.channel(), messages);
        if (!isKnown(request.channel(), bucket, call)) {
          unindexed.add(new Bucket.Key(request.channel(), bucket));
        }
      });
    }
    List<Supplier<CompletionStage<?>>> writes = new ArrayList<>();
    batches.forEach(batch -> writes.add(() -> write(batch, call)));
    List<Supplier<CompletionStage<?>>> entries = new ArrayList<>();
    CqlExecutor.chunks(unindexed.stream(), CqlExecutor.MAX_BATCH_PARTITIONS)
        .forEach(keys -> entries.add(() -> index(keys, call)));

    CompletionStage<Void> stored = StatementGroup.all(writes, limits.concurrency());
    CompletionStage<Void> indexed =
        writes.size() <= limits.concurrency()
            ? StatementGroup.all(entries, limits.concurrency())
            : stored.thenCompose(done -> StatementGroup.all(entries, limits.concurrency()));
    return StatementGroup.withIndex(stored, indexed);
  }

  /** Splits a large partition into batches. A small one joins the previous batch if it fits. */
  private void addPartition(List<Batch> batches, ChannelId channel, List<Message> messages) {
    Batch batch = new Batch();
    for (Message message : messages) {
      int size = message.body().bytes() + ROW_BYTES;
      if (!batch.rows.isEmpty() && !batch.fits(1, size)) {
        batches.add(batch);
        batch = new Batch();
      }
      batch.rows.add(table.insert(channel, message.id(), message.author(), message.body()));
      batch.bytes += size;
    }
    if (batches.isEmpty() || !batches.getLast().tryMerge(batch)) {
      batches.add(batch);
    }
  }

  private CompletionStage<?> write(Batch batch, Call call) {
    if (batch.rows.size() > 1) {
      events.record(StoreEvent.BATCH_WRITE);
    }
    return batch.partitions == 1
        ? database.writeBatch(batch.rows, call)
        : database.writePartitions(batch.rows, call);
  }

  private CompletionStage<?> index(List<Bucket.Key> keys, Call call) {
    long sentAtMillis = wall.millis();
    return database
        .writePartitions(keys.stream().map(key -> index.insert(key, sentAtMillis)).toList(), call)
        .thenAccept(done ->
            known.forEach((durability, cache) -> {
              if (durability.compareTo(database.durability(call)) <= 0) {
                keys.forEach(key -> cache.wrote(key.channel(), key.bucket(), sentAtMillis));
              }
            }));
  }

  private boolean isKnown(ChannelId channel, Bucket bucket, Call call) {
    IndexedBucketCache buckets = known.get(database.durability(call));
    return buckets != null && buckets.isKnown(channel, bucket);
  }

  /** The message rows of one statement. */
  private final class Batch {
    final List<BoundStatement> rows = new ArrayList<>();
    int bytes;
    int partitions = 1;

    boolean fits(int moreRows, int moreBytes) {
      return rows.size() + moreRows <= limits.batchRows()
          && bytes + moreBytes <= limits.batchBytes();
    }

    boolean tryMerge(Batch other) {
      int counted = bytes + other.bytes + (rows.size() + other.rows.size()) * CELL_METADATA_BYTES;
      if (partitions == CqlExecutor.MAX_BATCH_PARTITIONS
          || counted > MAX_MULTI_PARTITION_BYTES
          || !fits(other.rows.size(), other.bytes)) {
        return false;
      }
      rows.addAll(other.rows);
      bytes += other.bytes;
      partitions++;
      return true;
    }
  }
}
