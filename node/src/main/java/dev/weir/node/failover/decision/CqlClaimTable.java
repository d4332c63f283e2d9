package dev.weir.node.failover.decision;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.weir.topology.Region;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The {@code region_claims} table. */
public final class CqlClaimTable implements ClaimTable {

  /** Runs a statement at {@code LOCAL_QUORUM} in the refuge, and returns the cells of its rows. */
  @FunctionalInterface
  public interface Refuge {
    CompletionStage<List<List<ByteBuffer>>> query(String cql, List<ByteBuffer> values);
  }

  private static final String COLUMNS = "holder, node, version, stance, conditions, absence, moved";
  private static final String ROW = " WHERE region = ? AND holder = ?";

  private final Refuge refuge;
  private final String table;
  private final String region;

  public CqlClaimTable(Refuge refuge, String keyspace, Region region) {
    this.refuge = refuge;
    this.table = "\"" + keyspace + "\".region_claims";
    this.region = region.name();
  }

  /** Fails on a claim that only a newer version can read, because it may exclude this node's. */
  @Override
  public CompletionStage<Claims> read() {
    return refuge
        .query(
            "SELECT " + COLUMNS + ", repaired FROM " + table + " WHERE region = ?",
            List.of(cell(region)))
        .thenApply(rows ->
            new Claims(
                rows.stream()
                    .filter(row -> number(row.get(2)) > 0)
                    .map(CqlClaimTable::parse)
                    .toList()));
  }

  @Override
  public CompletionStage<?> write(Claim claim) {
    return refuge.query(
        "INSERT INTO %s (region, %s) VALUES (?, ?, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?"
            .formatted(table, COLUMNS),
        List.of(
            cell(region),
            cell(claim.holder()),
            cell(claim.node()),
            cell(claim.version()),
            cell(claim.stance().name().toLowerCase(Locale.ROOT)),
            cell(claim.conditions().name().toLowerCase(Locale.ROOT)),
            cell(claim.absence()),
            cell(claim.moved()),
            cell(claim.version())));
  }

  @Override
  public CompletionStage<?> markRepaired(List<Claim> claims) {
    String update = "UPDATE " + table + " USING TIMESTAMP ? SET repaired = ?" + ROW + "; ";
    return refuge.query(
        "BEGIN UNLOGGED BATCH " + update.repeat(claims.size()) + "APPLY BATCH",
        claims.stream()
            .flatMap(claim ->
                Stream.of(
                    cell(claim.absence()),
                    cell(claim.absence()),
                    cell(region),
                    cell(claim.holder())))
            .toList());
  }

  @Override
  public CompletionStage<?> delete(long holder) {
    return refuge.query(
        "DELETE FROM " + table + " USING TIMESTAMP ?" + ROW,
        List.of(cell(Claim.DELETED), cell(region), cell(holder)));
  }

  private static Claim parse(List<ByteBuffer> row) {
    Iterator<ByteBuffer> cells = row.iterator();
    return new Claim(
        number(cells.next()),
        text(cells.next()),
        number(cells.next()),
        Stance.valueOf(text(cells.next()).toUpperCase(Locale.ROOT)),
        Conditions.valueOf(text(cells.next()).toUpperCase(Locale.ROOT)),
        number(cells.next()),
        number(cells.next()),
        number(cells.next()));
  }

  private static long number(@Nullable ByteBuffer cell) {
    return cell == null || !cell.hasRemaining() ? 0 : cell.getLong(cell.position());
  }

  private static String text(ByteBuffer cell) {
    return UTF_8.decode(cell.duplicate()).toString();
  }

  private static ByteBuffer cell(long number) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, number);
  }

  private static ByteBuffer cell(String text) {
    return ByteBuffer.wrap(text.getBytes(UTF_8));
  }
}
