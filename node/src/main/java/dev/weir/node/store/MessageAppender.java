package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import dev.weir.messages.Append;
import dev.weir.messages.Call;
import dev.weir.messages.Durability;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.node.store.layout.Bucket;
import dev.weir.node.store.layout.StorageFormat;
import dev.weir.topology.ChannelId;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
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

  /** A bucket whose index entry must be written. */
  private record Entry(ChannelId channel, Bucket bucket) {}

  private final CqlExecutor database;
  private final MessageTable table;
  private final BucketIndex index;
  private final OlderMessages older;
  private final StorageFormat format;

  /** The buckets known to be indexed in the local region, and those indexed in every region. */
  private final Map<Durability, IndexedBucketCache> known = new EnumMap<>(Durability.class);

  private final WriteLimits limits;
  private final InstantSource wall;
  private final StoreEvents events;

  MessageAppender(FormatMessages.Tables tables, StorageFormat format) {
    this.database = tables.database;
    this.table = tables.messages;
    this.index = tables.index;
    this.older = tables.older;
    this.format = format;
    this.limits = tables.settings.writes();
    this.wall = tables.wall;
    this.events = tables.events;
    for (Durability durability : Durability.values()) {
      known.put(durability, new IndexedBucketCache(limits.knownBuckets(), wall));
    }
  }

  CompletionStage<?> append(Append request, Bucket bucket, Call call) {
    ChannelId channel = request.channel();
    CompletionStage<?> message =
        database.write(
            table.insert(channel, bucket, request.id(), request.author(), request.body()), call);
    return isKnown(channel, bucket, request.id(), call)
        ? message
        : StatementGroup.withIndex(message, index(List.of(new Entry(channel, bucket)), call));
  }

  CompletionStage<Void> appendAll(List<PlacedBatch> requests, Call call) {
    List<Batch> batches = new ArrayList<>();
    List<Entry> unindexed = new ArrayList<>();
    for (PlacedBatch request : requests) {
      request
          .byBucket()
          .forEach((bucket, messages) -> {
            addPartition(batches, request.channel(), bucket, messages);
            if (!isKnown(request.channel(), bucket, messages.getLast().id(), call)) {
              unindexed.add(new Entry(request.channel(), bucket));
            }
          });
    }
    List<Supplier<CompletionStage<?>>> writes = new ArrayList<>();
    batches.forEach(batch -> writes.add(() -> write(batch, call)));
    List<Supplier<CompletionStage<?>>> entries = new ArrayList<>();
    CqlExecutor.chunks(unindexed.stream(), CqlExecutor.MAX_BATCH_PARTITIONS)
        .forEach(chunk -> entries.add(() -> index(chunk, call)));

    CompletionStage<Void> stored = StatementGroup.all(writes, limits.concurrency());
    CompletionStage<Void> indexed =
        writes.size() <= limits.concurrency()
            ? StatementGroup.all(entries, limits.concurrency())
            : stored.thenCompose(done -> StatementGroup.all(entries, limits.concurrency()));
    return StatementGroup.withIndex(stored, indexed);
  }

  /** Splits a large partition into batches. A small one joins the previous batch if it fits. */
  private void addPartition(
      List<Batch> batches, ChannelId channel, Bucket bucket, List<Message> messages) {
    Batch batch = new Batch();
    for (Message message : messages) {
      int size = message.body().bytes() + ROW_BYTES;
      if (!batch.rows.isEmpty() && !batch.fits(1, size)) {
        batches.add(batch);
        batch = new Batch();
      }
      batch.rows.add(table.insert(channel, bucket, message.id(), message.author(), message.body()));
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

  /** Format 2 marks a channel before it indexes a ten-day bucket; see {@link OlderMessages}. */
  private CompletionStage<?> index(List<Entry> entries, Call call) {
    List<ChannelId> unmarked =
        entries.stream()
            .filter(entry -> format.isSwitched() && entry.bucket.isFormat1())
            .map(Entry::channel)
            .distinct()
            .toList();
    return unmarked.isEmpty()
        ? insert(entries, call)
        : older.mark(unmarked, call).thenCompose(done -> insert(entries, call));
  }

  private CompletionStage<Void> insert(List<Entry> entries, Call call) {
    long sentAtMillis = wall.millis();
    List<BoundStatement> rows =
        entries.stream()
            .map(entry -> index.insert(entry.channel, entry.bucket, sentAtMillis))
            .toList();
    return database
        .writePartitions(rows, call)
        .thenAccept(done ->
            known.forEach((durability, cache) -> {
              if (durability.compareTo(database.durability(call)) <= 0) {
                entries.forEach(entry -> cache.wrote(entry.channel, entry.bucket, sentAtMillis));
              }
            }));
  }

  private boolean isKnown(ChannelId channel, Bucket bucket, MessageId id, Call call) {
    IndexedBucketCache buckets = known.get(database.durability(call));
    return buckets != null && buckets.isKnown(channel, bucket, id);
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
