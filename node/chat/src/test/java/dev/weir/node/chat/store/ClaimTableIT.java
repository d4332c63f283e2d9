package dev.weir.node.chat.store;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.database.driver.CqlSessions;
import dev.weir.node.region.failover.decision.Claim;
import dev.weir.node.region.failover.decision.ClaimTable;
import dev.weir.node.region.failover.decision.CqlClaimTable;
import dev.weir.node.region.failover.decision.LwtRegion;
import dev.weir.node.region.failover.decision.RoutingMode;
import dev.weir.topology.Region;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("store")
@Tag("database")
class ClaimTableIT {

  @Test
  void lateWrites_replaceNoLaterClaim_noRepair_andNoDeletion() {
    CqlStores.open(CqlStores.settings(), CqlStores.wall(), StoreEvents.NONE).close();
    try (CqlSessions sessions = CqlStores.sessions(CqlStores.settings())) {
      ClaimTable table =
          new CqlClaimTable(
              (cql, values) ->
                  CompletableFuture.completedFuture(
                      sessions.first().execute(cql, values.toArray()).all().stream()
                          .map(row ->
                              IntStream.range(0, row.size()).mapToObj(row::getBytesUnsafe).toList())
                          .toList()),
              CqlStores.KEYSPACE,
              new Region("eu"));
      table.write(claim(1, 5, 0));
      table.write(claim(1, 4, 0));
      table.write(claim(2, 1, 0));
      assertThat(read(table)).containsExactly(claim(1, 5, 0), claim(2, 1, 0));

      table.markRepaired(read(table));
      table.markRepaired(List.of(claim(1, 4, 0)));
      table.write(claim(1, 6, 0));
      assertThat(read(table)).containsExactly(claim(1, 6, 5), claim(2, 1, 1));
      assertThat(table.read(Set.of(2L, 3L)).toCompletableFuture().join().all())
          .containsExactly(claim(2, 1, 1));

      table.delete(1);
      table.write(claim(1, 7, 0));
      assertThat(read(table)).containsExactly(claim(2, 1, 1));
    }
  }

  private static Claim claim(long holder, long version, long repaired) {
    return new Claim(
        holder, "eu-" + holder, version, RoutingMode.AWAY, LwtRegion.REFUGE, version, 1, repaired);
  }

  private static List<Claim> read(ClaimTable table) {
    return table.read().toCompletableFuture().join().all();
  }
}
