package dev.weir.node.copy.rows.transfer;

import static com.datastax.oss.driver.api.core.type.DataTypes.BIGINT;
import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.read.TableRow;
import dev.weir.node.copy.rows.read.TableRows;
import dev.weir.node.copy.rows.schema.Column.Role;
import dev.weir.node.copy.rows.schema.Shapes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import org.junit.jupiter.api.Test;

final class ScanMergeTest {
  private static final TableRows ROWS =
      new TableRows(
          new Shapes()
              .with("k", BIGINT, Role.PARTITION_KEY)
              .with("c", BIGINT, Role.ASCENDING)
              .build());
  private static final long ROW_BYTES = ROWS.of(0, 0).bytes();

  @Test
  void withRoom_everyCommonKeyIsPaired() {
    for (int seed = 0; seed < 200; seed++) {
      Scans scans = randomScans(new Random(seed));

      assertThat(merge(scans, 1_000)).as("seed %d", seed).isEqualTo(scans.common());
    }
  }

  @Test
  void withoutRoom_everyRowIsStillReportedOnce() {
    for (int seed = 0; seed < 200; seed++) {
      Scans scans = randomScans(new Random(seed));

      assertThat(scans.common().containsAll(merge(scans, seed % 5))).as("seed %d", seed).isTrue();
    }
  }

  @Test
  void partitionThatOneSideLacks_doesNotDisturbTheNext() {
    var scans = new Scans(new ArrayList<>(), new ArrayList<>(), new HashSet<>());
    for (int i = 0; i < 100; i++) {
      scans.add(ROWS.of(1, i), true, false);
    }
    for (int i = 0; i < 100; i++) {
      scans.add(ROWS.of(2, i), true, i > 2);
    }

    assertThat(merge(scans, 4)).isEqualTo(scans.common());
  }

  /** Checks the bound on memory and that each row is reported once. Returns the paired keys. */
  private static Set<KeyPrefix> merge(Scans scans, int maxWaiting) {
    Deque<TableRow> source = new ArrayDeque<>(scans.source());
    Deque<TableRow> target = new ArrayDeque<>(scans.target());
    List<TableRow> ofSource = new ArrayList<>();
    List<TableRow> ofTarget = new ArrayList<>();
    Set<KeyPrefix> paired = new HashSet<>();
    ScanMerge.Pairs pairs =
        (inSource, inTarget) -> {
          int held = scans.source().size() - source.size() - ofSource.size();
          assertThat(held).isLessThanOrEqualTo(maxWaiting + 1);
          if (inSource != null) {
            ofSource.add(inSource);
          }
          if (inTarget != null) {
            ofTarget.add(inTarget);
          }
          if (inSource != null && inTarget != null && inSource.hasKeyOf(inTarget)) {
            paired.add(inSource.key());
          }
        };
    new ScanMerge(source::poll, target::poll, pairs, maxWaiting * ROW_BYTES).run();
    assertThat(ofSource).isEqualTo(scans.source());
    assertThat(ofTarget).isEqualTo(scans.target());
    return paired;
  }

  /** Rows are missing in runs. Clustering values are random, so only the scans know their order. */
  private static Scans randomScans(Random random) {
    var scans = new Scans(new ArrayList<>(), new ArrayList<>(), new HashSet<>());
    long token = -3;
    int sides = 0;
    for (int i = 0; i < 100; i++) {
      token += random.nextInt(20) == 0 ? 1 : 0;
      sides = random.nextInt(4) == 0 ? random.nextInt(3) : sides;
      scans.add(ROWS.of(token, random.nextLong()), sides != 1, sides != 2);
    }
    return scans;
  }

  private record Scans(List<TableRow> source, List<TableRow> target, Set<KeyPrefix> common) {
    void add(TableRow row, boolean inSource, boolean inTarget) {
      if (inSource) {
        source.add(row);
      }
      if (inTarget) {
        target.add(row);
      }
      if (inSource && inTarget) {
        common.add(row.key());
      }
    }
  }
}
