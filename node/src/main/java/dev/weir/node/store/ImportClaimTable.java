package dev.weir.node.store;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchStatementBuilder;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.Call;
import dev.weir.messages.ChannelPage;
import dev.weir.messages.ImportChannels;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/** The tables of {@link ImportClaimProtocol}: running imports and their claimed channels. */
final class ImportClaimTable implements ImportClaimProtocol.Table {

  private static final int PLACE = 0;
  private static final int CHANNELS_PER_STATEMENT = 100;

  /** Page size for the list of running imports. */
  private static final int MAX_RUNNING = 1_000;

  /** Expires the claims of a killed import, which nothing else removes. */
  private static final int TTL_SECONDS = 90 * 24 * 3_600;

  /**
   * An import's end is dated this far ahead, so that it beats a heartbeat written by a node with a
   * faster clock. This is safe because each run has a new id.
   */
  private static final Duration END_AHEAD = Duration.ofHours(1);

  private static final long MICROS_PER_MILLI = 1_000;

  private final CqlExecutor database;
  private final InstantSource wall;
  private final int concurrency;
  private final PreparedStatement start;
  private final PreparedStatement end;
  private final PreparedStatement selectRunning;
  private final PreparedStatement claim;
  private final PreparedStatement release;
  private final PreparedStatement selectClaimed;
  private final PreparedStatement selectDeleted;

  ImportClaimTable(CqlExecutor database, WriteLimits limits, InstantSource wall) {
    this.database = database;
    this.wall = wall;
    this.concurrency = limits.concurrency();
    start =
        database.prepare(
            "INSERT INTO running_imports (place, import_id) VALUES (?, ?)"
                + " USING TIMESTAMP ? AND TTL ?");
    end =
        database.prepare(
            "DELETE FROM running_imports USING TIMESTAMP ? WHERE place = ? AND import_id = ?");
    selectRunning = database.prepare("SELECT import_id FROM running_imports WHERE place = ?");
    claim =
        database.prepare(
            "INSERT INTO import_claims (import_id, channel_id) VALUES (?, ?)"
                + " USING TIMESTAMP ? AND TTL "
                + TTL_SECONDS);
    release = database.prepare("DELETE FROM import_claims USING TIMESTAMP ? WHERE import_id = ?");
    selectClaimed =
        database.prepare(
            "SELECT channel_id FROM import_claims WHERE import_id = ? AND channel_id IN ?");
    selectDeleted =
        database.prepare(
            "SELECT DISTINCT channel_id, below FROM deleted_imports WHERE channel_id IN ?");
  }

  /** Registers the import as running for one minute. */
  CompletionStage<?> running(UUID importId, Call call) {
    return database.write(
        start
            .bind()
            .setInt(0, PLACE)
            .setUuid(1, importId)
            .setLong(2, nowMicros())
            .setInt(3, ImportProgressTable.LIFE_SECONDS),
        call);
  }

  /** Unregisters the import and releases its claims. */
  CompletionStage<?> ended(UUID importId, Call call) {
    long atMicros = endMicros();
    return database
        .write(end.bind().setLong(0, atMicros).setInt(1, PLACE).setUuid(2, importId), call)
        .thenCompose(
            done -> database.write(release.bind().setLong(0, atMicros).setUuid(1, importId), call));
  }

  /** The write timestamp of a running import. */
  long nowMicros() {
    return wall.millis() * MICROS_PER_MILLI;
  }

  /** The write timestamp of an import's end. */
  long endMicros() {
    return nowMicros() + END_AHEAD.toMillis() * MICROS_PER_MILLI;
  }

  /** Claims all channels or fails. Returns the channels that have deletions. */
  CompletionStage<ChannelPage> claim(ImportChannels request, Call call) {
    return new ImportClaimProtocol(this)
        .claim(request, call)
        .thenCompose(done ->
            channels(
                parts(request.channels()),
                part -> selectDeleted.bind().setList(0, part, Long.class),
                call))
        .thenApply(deleted -> new ChannelPage(deleted, Optional.empty()));
  }

  @Override
  public CompletionStage<?> insert(ImportChannels request, Call call) {
    List<Supplier<CompletionStage<?>>> writes = new ArrayList<>();
    for (List<Long> part : parts(request.channels())) {
      writes.add(() -> database.write(claims(request.importId(), part), call));
    }
    return StatementGroup.all(writes, concurrency);
  }

  private BatchStatement claims(UUID importId, List<Long> channels) {
    BatchStatementBuilder batch = BatchStatement.builder(BatchType.UNLOGGED);
    long atMicros = nowMicros();
    channels.forEach(channel ->
        batch.addStatement(
            claim.bind().setUuid(0, importId).setLong(1, channel).setLong(2, atMicros)));
    return batch.build();
  }

  @Override
  public CompletionStage<List<UUID>> runningImports(Call call) {
    return database
        .rows(selectRunning.bind().setInt(0, PLACE).setPageSize(MAX_RUNNING), call)
        .thenApply(
            rows -> rows.stream().map(row -> Objects.requireNonNull(row.getUuid(0))).toList());
  }

  @Override
  public CompletionStage<List<ChannelId>> claimed(
      UUID importId, List<ChannelId> channels, Call call) {
    return channels(
        parts(channels),
        part -> selectClaimed.bind().setUuid(0, importId).setList(1, part, Long.class),
        call);
  }

  private CompletionStage<List<ChannelId>> channels(
      List<List<Long>> parts, Function<List<Long>, BoundStatement> statement, Call call) {
    CompletionStage<List<ChannelId>> all = CompletableFuture.completedStage(List.of());
    for (List<Long> part : parts) {
      all =
          all.thenCombine(
              database.rows(statement.apply(part).setPageSize(CHANNELS_PER_STATEMENT), call),
              ImportClaimTable::with);
    }
    return all;
  }

  private static List<ChannelId> with(List<ChannelId> some, List<Row> found) {
    List<ChannelId> all = new ArrayList<>(some);
    found.forEach(row -> all.add(new ChannelId(row.getLong(0))));
    return all;
  }

  private static List<List<Long>> parts(List<ChannelId> channels) {
    List<Long> all = channels.stream().map(ChannelId::value).distinct().toList();
    List<List<Long>> parts = new ArrayList<>();
    for (int from = 0; from < all.size(); from += CHANNELS_PER_STATEMENT) {
      parts.add(all.subList(from, Math.min(from + CHANNELS_PER_STATEMENT, all.size())));
    }
    return parts;
  }
}
