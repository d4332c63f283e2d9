package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.Call;
import dev.weir.messages.ChannelPage;
import dev.weir.messages.Channels;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/** The {@code channel_buckets} table, which lists the buckets in which a channel has messages. */
final class BucketIndex {

  private static final String BUCKETS = "SELECT bucket FROM channel_buckets WHERE channel_id = ?";
  private static final String CHANNELS = "SELECT DISTINCT channel_id FROM channel_buckets";

  private final CqlExecutor database;
  private final StoreEvents events;
  private final PreparedStatement newestFirst;
  private final PreparedStatement oldestFirst;
  private final PreparedStatement firstChannels;
  private final PreparedStatement nextChannels;
  private final PreparedStatement givenChannels;
  private final PreparedStatement insert;
  private final PreparedStatement delete;

  BucketIndex(CqlExecutor database, StoreEvents events) {
    this.database = database;
    this.events = events;
    newestFirst = database.prepare(BUCKETS + " AND bucket <= ? LIMIT ?");
    oldestFirst = database.prepare(BUCKETS + " AND bucket >= ? ORDER BY bucket ASC LIMIT ?");
    firstChannels = database.prepare(CHANNELS + " LIMIT ?");
    nextChannels = database.prepare(CHANNELS + " WHERE token(channel_id) > token(?) LIMIT ?");
    givenChannels = database.prepare(CHANNELS + " WHERE channel_id IN ?");
    insert =
        database.prepare(
            "INSERT INTO channel_buckets (channel_id, bucket) VALUES (?, ?) USING TIMESTAMP ?");
    delete =
        database.prepare(
            "DELETE FROM channel_buckets USING TIMESTAMP ? WHERE channel_id = ? AND bucket = ?");
  }

  /** Reads a channel's buckets in scan order, starting at {@code from}. */
  CompletionStage<List<Bucket>> buckets(
      ChannelId channel, Bucket from, ScanDirection direction, int limit, Call call) {
    CqlExecutor.throwIfCancelled(call);
    events.record(StoreEvent.INDEX_READ);
    BoundStatement statement =
        (direction == ScanDirection.DOWN ? newestFirst : oldestFirst)
            .bind()
            .setLong(0, channel.value())
            .setInt(1, from.number())
            .setInt(2, limit);
    return database
        .rows(statement.setPageSize(limit), call)
        .thenApply(rows -> rows.stream().map(row -> new Bucket(row.getInt(0))).toList());
  }

  /** Lists the indexed channels in token order. */
  CompletionStage<ChannelPage> channels(Channels request, Call call) {
    CqlExecutor.throwIfCancelled(call);
    int limit = request.limit() + 1;
    BoundStatement statement =
        request
            .after()
            .map(after -> nextChannels.bind(after.value(), limit))
            .orElseGet(() -> firstChannels.bind(limit));
    return database
        .rows(statement.setPageSize(limit), call)
        .thenApply(rows -> page(rows, request.limit()));
  }

  /** Finds the given channels that have an entry. Cleanup never removes a channel's last one. */
  CompletionStage<ChannelPage> used(List<ChannelId> channels, Call call) {
    CqlExecutor.throwIfCancelled(call);
    channels.forEach(_ -> events.record(StoreEvent.INDEX_READ));
    return database
        .rowsIn(givenChannels::bind, channels, call)
        .thenApply(rows -> page(rows, rows.size()));
  }

  /**
   * Binds an entry with the current time. With an old message's time, it would lose against an
   * earlier cleanup.
   */
  BoundStatement insert(Bucket.Key key, long nowMillis) {
    events.record(StoreEvent.INDEX_WRITE);
    return insert
        .bind()
        .setLong(0, key.channel().value())
        .setInt(1, key.bucket().number())
        .setLong(2, TimeUnit.MILLISECONDS.toMicros(nowMillis));
  }

  /** Deletes an entry, unless it was written after {@code atMicros}. */
  CompletionStage<?> delete(ChannelId channel, Bucket bucket, long atMicros) {
    return database.writeInBackground(delete.bind(atMicros, channel.value(), bucket.number()));
  }

  private static ChannelPage page(List<Row> rows, int limit) {
    List<ChannelId> channels =
        rows.stream().limit(limit).map(row -> new ChannelId(row.getLong(0))).toList();
    return new ChannelPage(
        channels, rows.size() > limit ? Optional.of(channels.getLast()) : Optional.empty());
  }
}
