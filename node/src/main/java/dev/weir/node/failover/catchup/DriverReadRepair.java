package dev.weir.node.failover.catchup;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlIdentifier;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import com.datastax.oss.driver.api.core.metadata.schema.TableMetadata;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import com.datastax.oss.driver.api.core.servererrors.UnauthorizedException;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.failover.decision.JournalEntry;
import dev.weir.node.failover.decision.RemoteDatabase;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Repairs a partition or a table by reading it at {@code ALL}, with Weir's own login. Cassandra and
 * ScyllaDB repair the replicas before they answer.
 *
 * <p>{@code EACH_QUORUM} would not do, because Cassandra may count a repair in the wrong data
 * centre. The read selects all columns, because Cassandra repairs only the selected ones.
 *
 * @param session empty until the node has reached its database
 */
public record DriverReadRepair(Supplier<Optional<CqlSession>> session, RemoteDatabase remote)
    implements ReadRepair {

  /** The repair of a page has to fit into one mutation. */
  private static final int PAGE_ROWS = 100;

  /** Above the databases' own timeout for a range of tokens. */
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  private static final CqlIdentifier READ_REPAIR = CqlIdentifier.fromInternal("read_repair");

  @Override
  public CompletionStage<Result> read(JournalEntry entry) {
    String[] name = entry.table().split("\\.", 2);
    TableMetadata table =
        session
            .get()
            .flatMap(open -> open.getMetadata().getKeyspace(CqlIdentifier.fromInternal(name[0])))
            .flatMap(keyspace -> keyspace.getTable(CqlIdentifier.fromInternal(name[1])))
            .orElse(null);
    if (table == null) {
      // The local database may still lack a table that was created during its outage.
      return remote
          .hasTable(name[0], name[1])
          .thenApply(exists -> {
            if (exists) {
              throw new WeirException(
                  ErrorCode.UNAVAILABLE, "this node does not know %s yet".formatted(entry.table()));
            }
            return new Repaired();
          });
    }
    if ("NONE".equals(table.getOptions().get(READ_REPAIR))) {
      return CompletableFuture.completedFuture(new Impossible("its read_repair is NONE"));
    }
    return resultOf(
        session
            .get()
            .orElseThrow()
            .executeAsync(
                select(table, entry)
                    .setConsistencyLevel(ConsistencyLevel.ALL)
                    .setPageSize(PAGE_ROWS)
                    .setTimeout(TIMEOUT)));
  }

  @Override
  public CompletionStage<?> checkSchema() {
    return session
        .get()
        .map(CqlSession::checkSchemaAgreementAsync)
        .orElseGet(() -> CompletableFuture.completedFuture(false))
        .thenAccept(agreed -> {
          if (!agreed) {
            throw new WeirException(ErrorCode.UNAVAILABLE, "they disagree on the schema");
          }
        });
  }

  private static SimpleStatement select(TableMetadata table, JournalEntry entry) {
    String scan =
        "SELECT * FROM %s.%s"
            .formatted(table.getKeyspace().asCql(false), table.getName().asCql(false));
    String key =
        table.getPartitionKey().stream()
            .map(column -> column.getName().asCql(false))
            .collect(Collectors.joining(", "));
    return entry.isWholeTable()
        ? SimpleStatement.newInstance(scan)
        : SimpleStatement.newInstance("%s WHERE token(%s) = ?".formatted(scan, key), entry.token());
  }

  private static CompletionStage<Result> resultOf(CompletionStage<AsyncResultSet> read) {
    return read.<Result>thenApply(page ->
            page.hasMorePages()
                ? new MorePages(() -> resultOf(page.fetchNextPage()))
                : new Repaired())
        .exceptionallyCompose(failure ->
            switch (failure.getCause()) {
              case UnauthorizedException _ ->
                  CompletableFuture.completedFuture(new Impossible("Weir's login lacks SELECT"));
              case QueryValidationException rejected ->
                  CompletableFuture.completedFuture(
                      new Impossible("the database says: " + rejected.getMessage()));
              case ReadFailureException _ ->
                  CompletableFuture.completedFuture(
                      new Impossible("a replica fails to read a partition"));
              case null, default -> CompletableFuture.failedFuture(failure);
            });
  }
}
