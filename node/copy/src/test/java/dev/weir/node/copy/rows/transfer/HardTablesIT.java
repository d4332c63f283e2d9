package dev.weir.node.copy.rows.transfer;

import static dev.weir.node.copy.rows.TwoKeyspaces.session;
import static dev.weir.node.copy.rows.transfer.TablePair.RING;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.BoundStatement;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.servererrors.ReadFailureException;
import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.RangeResult;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.TableRules;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.TwoKeyspaces;
import dev.weir.node.copy.rows.schema.CqlTable;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tombstones, counters, bare keys, many rows, and a target that fails. */
@Tag("copy")
final class HardTablesIT {

  @BeforeAll
  static void create() {
    TablePair.create(
        "CREATE TABLE %s.plain (k int, c int, v text, PRIMARY KEY (k, c))"
            + " WITH CLUSTERING ORDER BY (c DESC)");
    TablePair.create(
        "CREATE TABLE %s.counts (k int, c int, a counter, b counter, s counter STATIC, PRIMARY KEY"
            + " (k, c))");
    TablePair.create("CREATE TABLE %s.bare (k int, j int, PRIMARY KEY ((k, j)))");
  }

  @Test
  void partitionOf200000Tombstones_isCopiedComparedAndRepaired() {
    var table = new TablePair("plain");
    PreparedStatement delete =
        session().prepare("DELETE FROM rows_source.plain WHERE k = 7 AND c = ?");
    inBatches(200_000, i -> delete.bind(2 * i));
    for (int c : List.of(-1, 100_001, 400_001)) {
      table.inSource("INSERT INTO %s (k, c, v) VALUES (7, " + c + ", 'alive')");
      table.inSource("INSERT INTO %s (k, c, v) VALUES (" + c + ", 0, 'other')");
    }
    assertThatThrownBy(() -> table.dump(table.source)).isInstanceOf(ReadFailureException.class);

    assertThat(table.copy().rows()).isEqualTo(6);
    assertThat(table.dump(table.target)).hasSize(6);

    table.inSource("DELETE FROM %s WHERE k = 7 AND c = 100001");
    long token =
        session()
            .execute("SELECT token(k) FROM rows_target.plain WHERE k = 7")
            .all()
            .getFirst()
            .getLong(0);
    assertThat(table.copier().compare(new TokenRange(token - 1, token), table).examples())
        .containsExactly("k = 7 AND c = 100001: only the target has the row");
    assertThat(table.repair(7)).isTrue();
    assertThat(table.dump(table.target)).hasSize(5);
  }

  @Test
  void targetThatFailsMidway_leavesOutOnlyTheRest() {
    var table = manyRows();
    CqlTable healthy = table.target;
    RangeResult first;
    try (CqlSession failing = TwoKeyspaces.openSession()) {
      table.target = new CqlTable(failing, healthy.shape());
      table.afterRead =
          () -> {
            if (table.rows > 1_000) {
              failing.closeAsync().toCompletableFuture().join();
            }
          };
      first = table.copier().copy(RING, table);
      assertThat(table.copier().compare(RING, table).failures())
          .extracting(Failure::range, Failure::side)
          .containsExactly(tuple(RING, Side.TARGET));
      assertThatThrownBy(() -> table.repair(1)).isInstanceOf(DatabaseFailure.class);
    }
    assertThat(first.failures()).hasSize(1);
    Failure rest = first.failures().getFirst();
    assertThat(rest.side()).isEqualTo(Side.TARGET);
    assertThat(rest.unreadable()).isFalse();

    table.target = healthy;
    assertThat(table.copier().copy(rest.range(), table).rows())
        .isBetween(1L, 4_999L)
        .isEqualTo(5_000 - first.rows());

    table.assertEqual();
  }

  @Test
  void manyDifferences_areAllCounted_andFewListed() {
    var table = manyRows();
    table.copy();
    table.inSource("DELETE FROM %s WHERE k = 0 AND c >= 100 AND c < 200");

    RangeResult result = table.compare();

    assertThat(result.rows()).isEqualTo(4_900);
    assertThat(result.differing()).isEqualTo(100);
    assertThat(result.examples()).hasSize(RangeResult.MAX_LISTED);
    assertThat(table.repair(0)).isTrue();
    table.assertEqual();
  }

  @Test
  void missingRange_isCopiedAgain_withoutListingItsKeys() {
    var table = manyRows();

    RangeResult result = table.compare();

    assertThat(result.differing()).isEqualTo(1_000);
    assertThat(result.examples()).singleElement().asString().contains("copied again");
    assertThat(table.needRepair).isEmpty();
    table.assertEqual();
  }

  @Test
  void targetsOwnRows_areListedForRepair_onlyWhenFew_orWithOverwrite() {
    var table = new TablePair("counts");
    for (int c = 0; c < 10; c++) {
      table.inTarget("UPDATE %s SET a = a + 1 WHERE k = 1 AND c = " + c);
    }
    table.compare();
    assertThat(table.needRepair).hasSize(10);

    table.needRepair.clear();
    table.inTarget("UPDATE %s SET a = a + 1 WHERE k = 2 AND c = 0");
    table.copy();
    RangeResult braked = table.compare();
    assertThat(braked.differing()).isEqualTo(11);
    assertThat(braked.examples().getFirst()).contains("weir copy plan FILE --overwrite");
    assertThat(table.needRepair).isEmpty();

    table.rules = new TableRules(Optional.empty(), Optional.empty(), true);
    table.compare();
    assertThat(table.needRepair).hasSize(11);
  }

  @Test
  void hotCounter_isNoDifference_ifItsRepairsArrive() {
    var table = new TablePair("counts");
    String add = "UPDATE %s SET a = a + 1 WHERE k = 1 AND c = 1";
    table.inSource(add);
    int[] pauses = {0};
    table.betweenLooks =
        () -> {
          if (++pauses[0] == 4) {
            table.repair(1, 1);
          }
          table.inSource(add);
        };

    assertThat(table.compare())
        .extracting(RangeResult::differing, RangeResult::changing)
        .containsExactly(0L, 1L);
    assertThat(table.compare().differing()).isOne();
  }

  @Test
  void cancellation_endsTheWork() {
    var table = manyRows();
    table.afterRead =
        () -> {
          throw new CancellationException();
        };

    assertThatThrownBy(table::copy).isInstanceOf(CancellationException.class);
    assertThat(table.dump(table.target)).isEmpty();
  }

  @Test
  void counters_getTheDifference_alsoWhenRepeated() {
    var table = new TablePair("counts");
    table.inSource("UPDATE %s SET a = a + 5, b = b + 0, s = s - 3 WHERE k = 1 AND c IN (1, 2, 3)");
    table.inTarget("UPDATE %s SET a = a + 9 WHERE k = 1 AND c = 1");

    assertThat(table.copy().rows()).isEqualTo(3);
    table.copy();
    table.assertEqual();

    table.inSource("UPDATE %s SET a = a + 1 WHERE k = 1 AND c = 1");
    table.inSource("DELETE b FROM %s WHERE k = 1 AND c = 2");
    table.inSource("DELETE FROM %s WHERE k = 1 AND c = 3");
    assertThat(table.compare().differing()).isEqualTo(3);
    assertThat(table.repair(1)).isTrue();
    table.assertEqual();
  }

  @Test
  void tableOfKeysAlone_isCopiedAndRepaired() {
    var table = new TablePair("bare");
    table.inSource("INSERT INTO %s (k, j) VALUES (1, 1)");
    table.inSource("INSERT INTO %s (k, j) VALUES (1, 2)");
    table.copy();
    table.inSource("DELETE FROM %s WHERE k = 1 AND j = 1");

    assertThat(table.repair(1, 1)).isTrue();

    table.assertEqual();
    assertThat(table.dump(table.target)).hasSize(1);
  }

  @Test
  void compactStorage_isAnObstacle() {
    session()
        .execute(
            "CREATE TABLE rows_source.compact (k int, a int, b int, v int, PRIMARY KEY (k, a, b))"
                + " WITH COMPACT STORAGE");

    assertThat(TwoKeyspaces.table(TwoKeyspaces.SOURCE, "compact").shape().obstacles())
        .singleElement()
        .asString()
        .contains("COMPACT STORAGE");
  }

  /** One partition of 3,000 rows and 2,000 of one. */
  private static TablePair manyRows() {
    var table = new TablePair("plain");
    PreparedStatement insert =
        session().prepare("INSERT INTO rows_source.plain (k, c, v) VALUES (?, ?, 'text')");
    inBatches(5_000, i -> insert.bind(i < 3_000 ? 0 : i, i));
    return table;
  }

  private static void inBatches(int count, IntFunction<BoundStatement> statement) {
    for (int from = 0; from < count; from += 500) {
      var batch = BatchStatement.builder(BatchType.UNLOGGED);
      for (int i = from; i < from + 500; i++) {
        batch.addStatement(statement.apply(i));
      }
      session().execute(batch.build());
    }
  }
}
