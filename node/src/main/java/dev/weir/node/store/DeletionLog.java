package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.Call;
import dev.weir.messages.Durability;
import dev.weir.messages.ImportDeletions;
import dev.weir.messages.MessageId;
import dev.weir.messages.ReadLevel;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/**
 * Records deletions as live rows, which outlast tombstones. Every deletion pays for this second
 * write, because an import that keeps ids could restore any message.
 */
final class DeletionLog {

  private final CqlExecutor database;
  private final PreparedStatement insert;
  private final PreparedStatement raise;
  private final PreparedStatement selectBelow;
  private final PreparedStatement select;

  DeletionLog(CqlExecutor database) {
    this.database = database;
    insert = database.prepare("INSERT INTO deleted_imports (channel_id, message_id) VALUES (?, ?)");
    raise =
        database.prepare(
            "UPDATE deleted_imports USING TIMESTAMP ? SET below = ? WHERE channel_id = ?");
    selectBelow =
        database.prepare(
            "SELECT DISTINCT channel_id, below FROM deleted_imports WHERE channel_id = ?");
    select =
        database.prepare(
            "SELECT message_id FROM deleted_imports"
                + " WHERE channel_id = ? AND message_id >= ? LIMIT ?");
  }

  /** Records the ids. Completes once both the record and {@code deletion} are stored. */
  <A> CompletionStage<A> with(
      ChannelId channel, List<MessageId> ids, CompletionStage<A> deletion, Call call) {
    CompletionStage<?> record = keep(channel, ids, call);
    return StatementGroup.all(List.of(() -> deletion, () -> record), 2)
        .thenCompose(done -> deletion);
  }

  private CompletionStage<AsyncResultSet> keep(ChannelId channel, List<MessageId> ids, Call call) {
    BatchStatementBuilder batch = BatchStatement.builder(BatchType.UNLOGGED);
    for (MessageId id : ids) {
      batch.addStatement(insert.bind().setLong(0, channel.value()).setLong(1, id.value()));
    }
    return database.write(batch.build(), call);
  }

  /**
   * Records that everything below an id is deleted. Call it only after the deletion: the bound
   * never decreases, and imports skip all ids below it. The write goes to every region, because
   * imports may run anywhere.
   */
  CompletionStage<AsyncResultSet> keepBelow(ChannelId channel, MessageId bound, Call call) {
    return database.write(
        raise
            .bind()
            .setLong(0, bound.unixMicros())
            .setLong(1, bound.value())
            .setLong(2, channel.value()),
        call.kept(Durability.EVERY_REGION));
  }

  /** Reads the id below which everything was deleted, if any. */
  CompletionStage<Optional<MessageId>> below(ChannelId channel, Call call) {
    return database
        .read(selectBelow.bind().setLong(0, channel.value()), call.at(ReadLevel.SESSION))
        .thenApply(DeletionLog::bound);
  }

  /** Reads one page of deletions, starting at an id. */
  CompletionStage<ImportDeletions> from(ChannelId channel, MessageId from, Call call) {
    CompletionStage<AsyncResultSet> below =
        database.read(selectBelow.bind().setLong(0, channel.value()), call);
    return database
        .read(
            select
                .bind()
                .setLong(0, channel.value())
                .setLong(1, from.value())
                .setInt(2, ImportDeletions.MAX_IDS)
                .setPageSize(ImportDeletions.MAX_IDS),
            call)
        .thenCombine(below, DeletionLog::deletions);
  }

  private static ImportDeletions deletions(AsyncResultSet found, AsyncResultSet bound) {
    List<MessageId> ids = new ArrayList<>();
    found.currentPage().forEach(row -> ids.add(new MessageId(row.getLong(0))));
    return new ImportDeletions(bound(bound), ids);
  }

  private static Optional<MessageId> bound(AsyncResultSet found) {
    Row row = found.one();
    return row == null || row.isNull("below")
        ? Optional.empty()
        : Optional.of(new MessageId(row.getLong("below")));
  }
}
