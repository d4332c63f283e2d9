package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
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
            : StatementGroup.withIndex(message, index(request.channel(), bucket, call));
    return kept.thenApply(done -> new Acknowledged());
  }

  CompletionStage<Acknowledged> appendAll(AppendAll request, Call call) {
    Map<Bucket, List<Message>> buckets = new TreeMap<>();
    for (Message message : request.messages()) {
      buckets.computeIfAbsent(Bucket.of(message.id()), _ -> new ArrayList<>()).add(message);
    }
    List<Supplier<CompletionStage<?>>> messages = new ArrayList<>();
    List<Supplier<CompletionStage<?>>> index = new ArrayList<>();
    buckets.forEach((bucket, some) -> {
      cut(request.channel(), some).forEach(rows -> messages.add(() -> write(rows, call)));
      if (!isKnown(request.channel(), bucket, call)) {
        index.add(() -> index(request.channel(), bucket, call));
      }
    });
    boolean allAtOnce = messages.size() <= limits.concurrency();
    CompletionStage<Void> kept = StatementGroup.all(messages, limits.concurrency());
    CompletionStage<Void> indexed =
        allAtOnce
            ? StatementGroup.all(index, limits.concurrency())
            : kept.thenCompose(done -> StatementGroup.all(index, limits.concurrency()));
    return StatementGroup.withIndex(kept, indexed).thenApply(done -> new Acknowledged());
  }

  private CompletionStage<?> index(ChannelId channel, Bucket bucket, Call call) {
    long sentAtMillis = wall.millis();
    return database
        .write(index.insert(new Bucket.Key(channel, bucket), sentAtMillis), call)
        .thenAccept(done ->
            known.forEach((durability, buckets) -> {
              if (durability.compareTo(database.durability(call)) <= 0) {
                buckets.wrote(channel, bucket, sentAtMillis);
              }
            }));
  }

  private boolean isKnown(ChannelId channel, Bucket bucket, Call call) {
    IndexedBucketCache buckets = known.get(database.durability(call));
    return buckets != null && buckets.isKnown(channel, bucket);
  }

  private CompletionStage<?> write(List<BoundStatement> rows, Call call) {
    if (rows.size() == 1) {
      return database.write(rows.getFirst(), call);
    }
    events.record(StoreEvent.BATCH_WRITE);
    BatchStatementBuilder batch = BatchStatement.builder(BatchType.UNLOGGED);
    rows.forEach(batch::addStatement);
    return database.write(batch.build(), call);
  }

  /** Splits one bucket's messages into batches. A replica applies each as a single write. */
  private List<List<BoundStatement>> cut(ChannelId channel, List<Message> messages) {
    List<List<BoundStatement>> pieces = new ArrayList<>();
    List<BoundStatement> piece = new ArrayList<>();
    int bytes = 0;
    for (Message message : messages) {
      int size = message.body().bytes() + ROW_BYTES;
      boolean full = piece.size() == limits.batchRows() || bytes + size > limits.batchBytes();
      if (full && !piece.isEmpty()) {
        pieces.add(piece);
        piece = new ArrayList<>();
        bytes = 0;
      }
      piece.add(table.insert(channel, message.id(), message.author(), message.body()));
      bytes += size;
    }
    pieces.add(piece);
    return pieces;
  }
}
