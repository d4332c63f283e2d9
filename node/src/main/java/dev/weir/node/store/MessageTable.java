package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.BoundStatementBuilder;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.data.UdtValue;
import com.datastax.oss.driver.api.core.type.UserDefinedType;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Edit;
import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The statements of the {@code messages} table. Reads run here. Writes are only bound, so that
 * callers can batch them.
 */
final class MessageTable {

  /** After this many pages without a row, a range has too many tombstones to scan. */
  private static final int MAX_EMPTY_PAGES = 8;

  private static final String SELECT = "SELECT " + StoredRow.COLUMNS + " FROM messages";
  private static final String DELETE = "DELETE FROM messages USING TIMESTAMP ?";
  private static final String BUCKET = " WHERE channel_id = ? AND bucket = ?";
  private static final String RANGE = BUCKET + " AND message_id >= ? AND message_id <= ?";
  private static final String ROW = BUCKET + " AND message_id = ?";

  /**
   * The first rows of a range.
   *
   * @param complete whether the range has no further rows
   */
  record Rows(List<StoredRow> rows, boolean complete) {}

  /** The statements of one direction. A read without id bounds costs the database less. */
  private record Selects(PreparedStatement bucket, PreparedStatement range) {}

  private final CqlExecutor database;
  private final StoreEvents events;
  private final TombstoneScans tombstones;
  private final Selects newestFirst;
  private final Selects oldestFirst;
  private final PreparedStatement selectRow;
  private final PreparedStatement selectAny;
  private final PreparedStatement selectWriteTime;
  private final PreparedStatement insert;
  private final PreparedStatement update;
  private final PreparedStatement delete;
  private final PreparedStatement deleteBelow;
  private final UserDefinedType bodyType;

  MessageTable(CqlExecutor database, StoreEvents events) {
    this.database = database;
    this.events = events;
    tombstones = new TombstoneScans(database::metadata);
    newestFirst = selects(" LIMIT ?");
    oldestFirst = selects(" ORDER BY message_id ASC LIMIT ?");
    selectRow = database.prepare(SELECT + ROW);
    selectAny = database.prepare("SELECT message_id FROM messages" + BUCKET + " LIMIT 1");
    selectWriteTime = database.prepare("SELECT author_id, writetime(body) FROM messages" + ROW);
    insert =
        database.prepare(
            "INSERT INTO messages (channel_id, bucket, message_id, author_id, body)"
                + " VALUES (?, ?, ?, ?, ?) USING TIMESTAMP ?");
    update = database.prepare("UPDATE messages USING TIMESTAMP ? SET body = ?" + ROW);
    delete = database.prepare(DELETE + BUCKET + " AND message_id IN ?");
    deleteBelow = database.prepare(DELETE + BUCKET + " AND message_id < ?");
    bodyType = (UserDefinedType) insert.getVariableDefinitions().get("body").getType();
  }

  private Selects selects(String end) {
    return new Selects(
        database.prepare(SELECT + BUCKET + end), database.prepare(SELECT + RANGE + end));
  }

  /** Reads up to {@code limit} rows of a range, with a timeout of {@code nanos}. */
  CompletionStage<Rows> select(
      ChannelId channel,
      Bucket.Range range,
      ScanDirection direction,
      int limit,
      Call call,
      long nanos) {
    Selects selects = direction == ScanDirection.DOWN ? newestFirst : oldestFirst;
    boolean whole = range.isBucket();
    BoundStatementBuilder bound =
        (whole ? selects.bucket : selects.range)
            .boundStatementBuilder()
            .setLong(0, channel.value())
            .setInt(1, range.bucket().number());
    if (!whole) {
      bound = bound.setLong(2, range.low()).setLong(3, range.high());
    }
    BoundStatement statement = bound.setInt(whole ? 2 : 4, limit).setPageSize(limit).build();
    return firstRows(statement, call, nanos, MAX_EMPTY_PAGES);
  }

  /** Skips empty pages. All pages share the timeout. */
  private CompletionStage<Rows> firstRows(
      BoundStatement statement, Call call, long nanos, int pagesLeft) {
    CqlExecutor.throwIfCancelled(call);
    events.record(StoreEvent.BUCKET_READ);
    long reservedNanos = database.leftNanos(call) - nanos;
    return database
        .readWithin(statement, call, nanos)
        .whenComplete((page, failure) -> tombstones.observe(statement, page, failure))
        .thenCompose(page -> {
          var rows = new ArrayList<StoredRow>(page.remaining());
          page.currentPage().forEach(row -> rows.add(StoredRow.of(row)));
          if (rows.isEmpty() && page.hasMorePages() && pagesLeft > 0) {
            long left = database.leftNanos(call) - reservedNanos;
            return firstRows(CqlExecutor.nextPage(statement, page), call, left, pagesLeft - 1);
          }
          return CompletableFuture.completedStage(
              new Rows(rows, rows.size() < statement.getPageSize() && !page.hasMorePages()));
        });
  }

  TombstoneScans tombstones() {
    return tombstones;
  }

  CompletionStage<Optional<StoredRow>> selectOne(ChannelId channel, MessageId id, Call call) {
    CqlExecutor.throwIfCancelled(call);
    events.record(StoreEvent.ROW_READ);
    return database
        .read(bindRow(selectRow, channel, id), call)
        .thenApply(result -> Optional.ofNullable(result.one()).map(StoredRow::of));
  }

  /** Whether no replica in any region has a row in the bucket. */
  CompletionStage<Boolean> isEmptyOnAllReplicas(ChannelId channel, Bucket bucket) {
    events.record(StoreEvent.CONFIRMING_READ);
    return isEmpty(selectAny.bind(channel.value(), bucket.number()).setPageSize(1));
  }

  private CompletionStage<Boolean> isEmpty(BoundStatement statement) {
    return database
        .readAllReplicas(statement)
        .thenCompose(result ->
            result.remaining() == 0 && result.hasMorePages()
                ? isEmpty(CqlExecutor.nextPage(statement, result))
                : CompletableFuture.completedStage(result.remaining() == 0));
  }

  /** The write time of the row's body, if no replica in any region has its author. */
  CompletionStage<OptionalLong> orphanEditMicros(ChannelId channel, MessageId id) {
    events.record(StoreEvent.CONFIRMING_READ);
    return database
        .readAllReplicas(bindRow(selectWriteTime, channel, id))
        .thenApply(result -> {
          Row row = result.one();
          return row == null || !row.isNull(0) || row.isNull(1)
              ? OptionalLong.empty()
              : OptionalLong.of(row.getLong(1));
        });
  }

  /** The write has the id's timestamp, so repeating it changes nothing. */
  BoundStatement insert(ChannelId channel, MessageId id, long author, Body body) {
    return bindRow(insert, channel, id)
        .setLong(3, author)
        .setUdtValue(4, cell(body))
        .setLong(5, id.unixMicros());
  }

  /** Writes only the body, whether or not the message exists. */
  BoundStatement update(Edit edit) {
    return update
        .bind()
        .setLong(0, edit.atMicros())
        .setUdtValue(1, cell(edit.body()).setLong(2, edit.atMicros()))
        .setLong(2, edit.channel().value())
        .setInt(3, Bucket.of(edit.id()).number())
        .setLong(4, edit.id().value());
  }

  /** Row tombstones. All ids must belong to one bucket. */
  BoundStatement delete(ChannelId channel, List<MessageId> ids, long atMicros) {
    return delete
        .bind(atMicros, channel.value(), Bucket.of(ids.getFirst()).number())
        .setList(3, ids.stream().map(MessageId::value).toList(), Long.class);
  }

  /** One range tombstone. */
  BoundStatement deleteBelow(ChannelId channel, Bucket bucket, MessageId bound, long atMicros) {
    return deleteBelow.bind(atMicros, channel.value(), bucket.number(), bound.value());
  }

  private static BoundStatement bindRow(
      PreparedStatement statement, ChannelId channel, MessageId id) {
    return statement
        .bind()
        .setLong(0, channel.value())
        .setInt(1, Bucket.of(id).number())
        .setLong(2, id.value());
  }

  /** Content and payload. The third field, the edit time, stays null. */
  private UdtValue cell(Body body) {
    return bodyType.newValue().setString(0, body.content()).setByteBuffer(1, body.payload().view());
  }
}
