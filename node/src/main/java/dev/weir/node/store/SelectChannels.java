package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.Call;
import dev.weir.messages.ChannelPage;
import dev.weir.messages.Channels;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** Reads which channels the index knows, in the order of their tokens. */
final class SelectChannels {

  private static final String QUERY = "SELECT DISTINCT channel_id FROM channel_buckets";

  private final CqlExecutor database;
  private final PreparedStatement first;
  private final PreparedStatement further;

  SelectChannels(CqlExecutor database) {
    this.database = database;
    first = database.prepare(QUERY + " LIMIT ?");
    further = database.prepare(QUERY + " WHERE token(channel_id) > token(?) LIMIT ?");
  }

  CompletionStage<ChannelPage> execute(Channels request, Call call) {
    CqlExecutor.throwIfCancelled(call);
    int limit = request.limit() + 1;
    var statement =
        request
            .after()
            .map(after -> further.bind().setLong(0, after.value()).setInt(1, limit))
            .orElseGet(() -> first.bind().setInt(0, limit))
            .setPageSize(limit);
    return database.rows(statement, call).thenApply(rows -> page(rows, request.limit()));
  }

  private static ChannelPage page(List<Row> rows, int limit) {
    List<ChannelId> channels =
        rows.stream().limit(limit).map(row -> new ChannelId(row.getLong(0))).toList();
    return new ChannelPage(
        channels, rows.size() > limit ? Optional.of(channels.getLast()) : Optional.empty());
  }
}
