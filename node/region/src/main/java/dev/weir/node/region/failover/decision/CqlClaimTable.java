package dev.weir.node.region.failover.decision;

import dev.weir.topology.Region;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/**
 * The {@code region_claims} table, in which each node records where it runs {@code LOCAL_*}
 * statements. The columns {@code stance}, {@code conditions} and {@code absence} hold a {@link
 * Claim}'s {@code routingMode}, {@code lwtRegion} and {@code outage}.
 */
public final class CqlClaimTable implements ClaimTable {

  private static final String COLUMNS = "holder, node, version, stance, conditions, absence, moved";
  private static final String ROW = " WHERE region = ? AND holder = ?";

  private final RemoteDatabase failoverRegion;
  private final String table;
  private final String region;

  public CqlClaimTable(RemoteDatabase failoverRegion, String keyspace, Region region) {
    this.failoverRegion = failoverRegion;
    this.table = "\"" + keyspace + "\".region_claims";
    this.region = region.name();
  }

  @Override
  public CompletionStage<Claims> read() {
    return select("", Set.of());
  }

  @Override
  public CompletionStage<Claims> read(Set<Long> holders) {
    return select(" AND holder IN (?" + ", ?".repeat(holders.size() - 1) + ")", holders);
  }

  /** Fails on a claim that only a newer version can read, because it may exclude this node's. */
  private CompletionStage<Claims> select(String restriction, Set<Long> holders) {
    return failoverRegion
        .query(
            "SELECT " + COLUMNS + ", repaired FROM " + table + " WHERE region = ?" + restriction,
            Stream.concat(Stream.of(Cells.of(region)), holders.stream().map(Cells::of)).toList())
        .thenApply(rows ->
            new Claims(
                rows.stream()
                    .filter(row -> Cells.number(row.get(2)) > 0)
                    .map(CqlClaimTable::parse)
                    .toList()));
  }

  @Override
  public CompletionStage<?> write(Claim claim) {
    return failoverRegion.query(
        "INSERT INTO %s (region, %s) VALUES (?, ?, ?, ?, ?, ?, ?, ?) USING TIMESTAMP ?"
            .formatted(table, COLUMNS),
        List.of(
            Cells.of(region),
            Cells.of(claim.holder()),
            Cells.of(claim.node()),
            Cells.of(claim.version()),
            Cells.of(claim.routingMode().name().toLowerCase(Locale.ROOT)),
            Cells.of(claim.lwtRegion().name().toLowerCase(Locale.ROOT)),
            Cells.of(claim.outage()),
            Cells.of(claim.moved()),
            Cells.of(claim.version())));
  }

  @Override
  public CompletionStage<?> markRepaired(List<Claim> claims) {
    String update = "UPDATE " + table + " USING TIMESTAMP ? SET repaired = ?" + ROW + "; ";
    return failoverRegion.query(
        "BEGIN UNLOGGED BATCH " + update.repeat(claims.size()) + "APPLY BATCH",
        claims.stream()
            .flatMap(claim ->
                Stream.of(
                    Cells.of(claim.outage()),
                    Cells.of(claim.outage()),
                    Cells.of(region),
                    Cells.of(claim.holder())))
            .toList());
  }

  @Override
  public CompletionStage<?> delete(long holder) {
    return failoverRegion.query(
        "DELETE FROM " + table + " USING TIMESTAMP ?" + ROW,
        List.of(Cells.of(Claim.DELETED), Cells.of(region), Cells.of(holder)));
  }

  private static Claim parse(List<ByteBuffer> row) {
    Iterator<ByteBuffer> cells = row.iterator();
    return new Claim(
        Cells.number(cells.next()),
        Cells.text(cells.next()),
        Cells.number(cells.next()),
        RoutingMode.valueOf(Cells.text(cells.next()).toUpperCase(Locale.ROOT)),
        LwtRegion.valueOf(Cells.text(cells.next()).toUpperCase(Locale.ROOT)),
        Cells.number(cells.next()),
        Cells.number(cells.next()),
        Cells.number(cells.next()));
  }
}
