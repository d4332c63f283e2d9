package dev.weir.node.copy.rows.read;

import static com.datastax.oss.driver.api.core.type.DataTypes.BIGINT;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.DriverTimeoutException;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.DatabaseFailure;
import dev.weir.node.copy.rows.Pacer;
import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.RangeResult.Side;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.read.RowSlice.Rows;
import dev.weir.node.copy.rows.read.RowSlice.Tokens;
import dev.weir.node.copy.rows.schema.Column.Role;
import dev.weir.node.copy.rows.schema.Shapes;
import dev.weir.node.copy.rows.schema.TableShape;
import java.nio.ByteBuffer;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Scans a model of a database that fails a page with too many tombstones. */
final class RowScanTest {
  private static final int THRESHOLD = 10;
  private static final RowSlice RING = new Tokens(new TokenRange(Long.MIN_VALUE, Long.MAX_VALUE));
  private static final CopyClock CLOCK =
      new CopyClock(InstantSource.fixed(Instant.EPOCH), () -> 0, _ -> {});

  @Test
  void everyRow_comesOnceAndInOrder_whereverTombstonesLie() {
    for (int seed = 0; seed < 25; seed++) {
      var random = new Random(seed);
      var table = new ModelTable(order(random), order(random), false);
      for (long token : List.of(Long.MIN_VALUE + 1, random.nextLong(), Long.MAX_VALUE)) {
        long base = random.nextLong() >> 1;
        int groups = 1 + random.nextInt(4);
        double deleted = random.nextDouble() * 1.2;
        for (int i = 0; i < 50; i++) {
          long id = i == 0 ? Long.MIN_VALUE : i == 1 ? Long.MAX_VALUE : base + random.nextInt(99);
          table.add(token, random.nextInt(groups), id, random.nextDouble() < deleted ? 1 : 0);
        }
      }

      RowScan scan = table.scan(RING);

      assertThat(drain(scan)).as("seed %d", seed).isEqualTo(table.live());
      assertThat(scan.failures()).as("seed %d", seed).isEmpty();
    }
  }

  @Test
  void partitionOfTombstones_takesFewFailedReads() {
    var table = new ModelTable(Role.DESCENDING, Role.ASCENDING, false);
    IntStream.range(0, 2 * THRESHOLD).forEach(i -> table.add(12345, 1_000 + i, 0, 1));

    assertThat(drain(table.scan(RING))).isEmpty();
    assertThat(table.failedReads).isBetween(2, 40);
  }

  @Test
  void rowThatCannotBeRead_isLeftOut_andTheRestGoesOn() {
    var table = new ModelTable(Role.ASCENDING, Role.ASCENDING, false);
    table.add(-5, 0, 0, 0);
    table.add(7, 1, 1, 0);
    table.add(7, 1, 2, THRESHOLD + 1);
    table.add(7, 1, 3, 0);
    table.add(8, 0, 0, 0);

    RowScan scan = table.scan(RING);

    assertThat(drain(scan)).isEqualTo(table.live());
    assertThat(scan.failures())
        .containsExactly(new Failure(new TokenRange(6, 7), Side.SOURCE, true, "timed out"));
    RowSlice partition = new Rows(0, List.of(bigint(7)), List.of(), null, null);
    assertThatThrownBy(() -> drain(table.scan(partition))).isInstanceOf(DatabaseFailure.class);
  }

  @Test
  void staticCellsBehindNothingButTombstones_areReportedAsUnreadable() {
    var table = new ModelTable(Role.ASCENDING, Role.ASCENDING, true);
    for (int i = 0; i < 2 * THRESHOLD; i++) {
      table.add(7, i, 0, 1);
      table.add(9, i, 0, 1);
    }
    table.add(9, 99, 0, 0);

    RowScan scan = table.scan(RING);

    assertThat(drain(scan)).isEqualTo(table.live());
    assertThat(scan.failures()).extracting(Failure::range).containsExactly(new TokenRange(6, 7));
  }

  @Test
  void databaseThatIsDown_failsTheScanAtOnce() {
    var table = new ModelTable(Role.ASCENDING, Role.ASCENDING, false);
    table.isDown = true;

    assertThatThrownBy(table.scan(RING)::next).isInstanceOf(DatabaseFailure.class);
    assertThat(table.failedReads).isEqualTo(2);
  }

  @Test
  void failedReads_areLimited_andTheRestIsReported() {
    var table = new ModelTable(Role.ASCENDING, Role.ASCENDING, false);
    IntStream.range(0, 40).forEach(token -> table.add(2L * token, 0, 0, THRESHOLD + 1));

    RowScan scan = table.scan(RING);
    drain(scan);

    assertThat(table.failedReads).isEqualTo(ScanPlan.MAX_FAILED_READS);
    assertThat(scan.failures().getLast().range().upTo()).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void firstPageOfLargeRows_isShort() {
    var table = new ModelTable(Role.ASCENDING, Role.ASCENDING, false);
    table.rowBytes = 1 << 20;

    drain(table.scan(RING));

    assertThat(table.askedRows).isEqualTo(2);
  }

  private static Role order(Random random) {
    return random.nextBoolean() ? Role.ASCENDING : Role.DESCENDING;
  }

  private static List<List<Long>> drain(RowScan scan) {
    List<List<Long>> keys = new ArrayList<>();
    for (TableRow row = scan.next(); row != null; row = scan.next()) {
      keys.add(row.key().values().stream().map(value -> value.getLong(0)).toList());
    }
    return keys;
  }

  private static ByteBuffer bigint(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(0, value);
  }

  /** A live row if it has no tombstones. */
  private record Entry(long token, List<Long> clustering, int tombstones) {}

  /** A partition's key is its token. */
  private static final class ModelTable implements PageSource {
    private final TableShape shape;
    private final TableRows rows;
    private final TreeSet<Entry> entries;
    private boolean isDown;
    private int failedReads;
    private long rowBytes = 1;
    private int askedRows;

    ModelTable(Role first, Role second, boolean hasStatics) {
      shape =
          new Shapes()
              .with("k", BIGINT, Role.PARTITION_KEY)
              .with("a", BIGINT, first)
              .with("b", BIGINT, second)
              .with("v", BIGINT, hasStatics ? Role.STATIC : Role.REGULAR)
              .build();
      rows = new TableRows(shape);
      entries =
          new TreeSet<>(
              Comparator.comparingLong(Entry::token)
                  .thenComparing(by(0, first))
                  .thenComparing(by(1, second)));
    }

    void add(long token, long a, long b, int tombstones) {
      entries.add(new Entry(token, List.of(a, b), tombstones));
    }

    List<List<Long>> live() {
      return entries.stream()
          .filter(entry -> entry.tombstones() == 0)
          .map(e -> List.of(e.token(), e.clustering().get(0), e.clustering().get(1)))
          .toList();
    }

    RowScan scan(RowSlice whole) {
      return new RowScan(
          new ScanPlan(shape, whole), this, Side.SOURCE, new Pacer(CLOCK), CLOCK, () -> {});
    }

    @Override
    public CompletionStage<Page> read(RowSlice slice, @Nullable ByteBuffer position, int maxRows) {
      List<Entry> selected = entries.stream().filter(entry -> holds(slice, entry)).toList();
      List<TableRow> page = new ArrayList<>();
      int next = position == null ? 0 : (int) position.getLong(0);
      int tombstones = 0;
      askedRows = maxRows;
      while (next < selected.size() && page.size() < maxRows) {
        Entry entry = selected.get(next++);
        tombstones += entry.tombstones();
        if (entry.tombstones() == 0) {
          page.add(rows.of(entry.token(), entry.clustering().get(0), entry.clustering().get(1)));
        }
      }
      if (isDown || tombstones > THRESHOLD) {
        failedReads++;
        return failedFuture(new DriverTimeoutException("timed out"));
      }
      return completedFuture(
          new Page(page, page.size(), page.size() == maxRows ? bigint(next) : null));
    }

    @Override
    public long rowBytes() {
      return rowBytes;
    }

    private static boolean holds(RowSlice slice, Entry entry) {
      if (!(slice instanceof Rows(var token, var partition, var prefix, var above, var below))) {
        return slice.range().after() < entry.token() && entry.token() <= slice.range().upTo();
      }
      List<Long> values = entry.clustering();
      return entry.token() == (partition.isEmpty() ? token : partition.getFirst().getLong(0))
          && IntStream.range(0, prefix.size())
              .allMatch(i -> prefix.get(i).getLong(0) == values.get(i))
          && (above == null || values.get(prefix.size()) > above.getLong(0))
          && (below == null || values.get(prefix.size()) < below.getLong(0));
    }

    private static Comparator<Entry> by(int column, Role order) {
      Comparator<Entry> ascending = Comparator.comparing(entry -> entry.clustering().get(column));
      return order == Role.ASCENDING ? ascending : ascending.reversed();
    }
  }
}
