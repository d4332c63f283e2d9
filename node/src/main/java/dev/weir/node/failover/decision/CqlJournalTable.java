package dev.weir.node.failover.decision;

import dev.weir.topology.Region;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * The {@code outage_journal} table, which lists the partitions to repair because a process ({@code
 * holder}) wrote them in the failover region. An entry's timestamp is the version of that process's
 * {@link Claim}, so deleting one outage's entries keeps those of the next.
 */
public record CqlJournalTable(RemoteDatabase database, String keyspace, Region region)
    implements JournalTable {

  private static final String NAME = "outage_journal";
  private static final String BUCKET = "WHERE region = ? AND holder = ? AND bucket = ?";

  @Override
  public CompletionStage<Boolean> exists() {
    return database.hasTable(keyspace, NAME);
  }

  @Override
  public CompletionStage<?> add(long holder, long version, JournalEntry entry) {
    return database.query(
        "INSERT INTO "
            + table()
            + " (region, holder, bucket, table_name, partition_token)"
            + " VALUES (?, ?, ?, ?, ?) USING TIMESTAMP ?",
        List.of(
            Cells.of(region.name()),
            Cells.of(holder),
            Cells.ofInt(entry.bucket()),
            Cells.of(entry.table()),
            Cells.of(entry.token()),
            Cells.of(version)));
  }

  @Override
  public CompletionStage<List<JournalEntry>> read(long holder, int bucket, JournalEntry after) {
    return database
        .query(
            "SELECT table_name, partition_token FROM %s %s".formatted(table(), BUCKET)
                + " AND (table_name, partition_token) > (?, ?) LIMIT "
                + PAGE,
            List.of(
                Cells.of(region.name()),
                Cells.of(holder),
                Cells.ofInt(bucket),
                Cells.of(after.table()),
                Cells.of(after.token())))
        .thenApply(rows -> rows.stream().map(CqlJournalTable::parse).toList());
  }

  @Override
  public CompletionStage<?> delete(Claim claim, int bucket) {
    return database.query(
        "DELETE FROM %s USING TIMESTAMP ? %s".formatted(table(), BUCKET),
        List.of(
            Cells.of(claim.outage()),
            Cells.of(region.name()),
            Cells.of(claim.holder()),
            Cells.ofInt(bucket)));
  }

  private String table() {
    return "\"" + keyspace + "\"." + NAME;
  }

  private static JournalEntry parse(List<ByteBuffer> row) {
    return new JournalEntry(Cells.text(row.getFirst()), Cells.number(row.getLast()));
  }
}
