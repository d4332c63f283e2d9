package dev.weir.node.store;

import static java.util.Objects.requireNonNull;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Call;
import dev.weir.messages.ChannelNames;
import dev.weir.messages.GetChannelNames;
import dev.weir.messages.NameChannels;
import dev.weir.topology.ChannelId;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/** Writes and reads the names of channels, one partition each. */
final class ChannelNameTable {

  /** Cassandra logs a warning for an unlogged batch over more partitions. */
  private static final int CHANNELS_PER_BATCH = 10;

  /** ScyllaDB refuses an IN with more partition keys. */
  private static final int CHANNELS_PER_SELECT = 100;

  private final CqlExecutor database;
  private final int concurrency;
  private final InstantSource wall;
  private final PreparedStatement insert;
  private final PreparedStatement select;

  ChannelNameTable(CqlExecutor database, WriteLimits limits, InstantSource wall) {
    this.database = database;
    this.concurrency = limits.concurrency();
    this.wall = wall;
    insert =
        database.prepare(
            "INSERT INTO channel_names (channel_id, name) VALUES (?, ?) USING TIMESTAMP ?");
    select = database.prepare("SELECT channel_id, name FROM channel_names WHERE channel_id IN ?");
  }

  CompletionStage<Acknowledged> write(NameChannels request, Call call) {
    long atMicros = ChronoUnit.MICROS.between(Instant.EPOCH, wall.instant());
    List<Supplier<CompletionStage<?>>> writes = new ArrayList<>();
    for (var part : parts(request.names().entrySet().stream(), CHANNELS_PER_BATCH)) {
      BatchStatementBuilder batch = BatchStatement.builder(BatchType.UNLOGGED);
      part.forEach(name ->
          batch.addStatement(insert.bind(name.getKey().value(), name.getValue(), atMicros)));
      writes.add(() -> database.write(batch.build(), call));
    }
    return StatementGroup.all(writes, concurrency).thenApply(done -> new Acknowledged());
  }

  CompletionStage<ChannelNames> read(GetChannelNames request, Call call) {
    CompletionStage<Map<ChannelId, String>> names =
        CompletableFuture.completedStage(new HashMap<>());
    for (var part :
        parts(request.channels().stream().map(ChannelId::value).distinct(), CHANNELS_PER_SELECT)) {
      BoundStatement statement =
          select.bind().setList(0, part, Long.class).setPageSize(CHANNELS_PER_SELECT + 1);
      names = names.thenCombine(database.rows(statement, call), ChannelNameTable::add);
    }
    return names.thenApply(ChannelNames::new);
  }

  private static Map<ChannelId, String> add(Map<ChannelId, String> names, List<Row> rows) {
    rows.forEach(row -> names.put(new ChannelId(row.getLong(0)), requireNonNull(row.getString(1))));
    return names;
  }

  private static <T> List<List<T>> parts(Stream<T> all, int size) {
    return all.gather(Gatherers.windowFixed(size)).toList();
  }
}
