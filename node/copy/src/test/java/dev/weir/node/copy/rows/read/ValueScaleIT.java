package dev.weir.node.copy.rows.read;

import static dev.weir.node.copy.rows.TwoKeyspaces.SOURCE;
import static dev.weir.node.copy.rows.TwoKeyspaces.session;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.cql.BatchStatement;
import com.datastax.oss.driver.api.core.cql.BatchType;
import com.datastax.oss.driver.api.core.cql.PreparedStatement;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.node.copy.rows.TwoKeyspaces;
import dev.weir.node.copy.rows.schema.Column;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The database itself checks whether cuts are valid values, and lie in order between their bounds.
 */
@Tag("copy")
final class ValueScaleIT {
  private static final String SCHEMA =
      """
      CREATE TABLE rows_source.scales (k int, a tinyint, b smallint, c int, d bigint, e varint,
        f timestamp, g date, h time, i uuid, j timeuuid, l text, m ascii, n blob,
        PRIMARY KEY (k, a, b, c, d, e, f, g, h, i, j, l, m, n))\
      """;
  private static final String COLUMNS = "rows_source.scales (k,a,b,c,d,e,f,g,h,i,j,l,m,n)";

  /** Bounds that no cut would be: huge, not ASCII, with all bits of a UUID. */
  private static final String UNUSUAL =
      """
      (0, -7, 300, -70000, 5, -99999999999999999999999, '2026-01-01', '2026-01-01', '12:00:00',
       f47ac10b-58cc-4372-a567-0e02b2c3d479, 50554d6e-29bb-11e5-b345-feff819cdc9f,
       'grüße', 'general', 0x80ff00)\
      """;

  private final Random random = new Random(1);
  private int partitions;

  @Test
  void cuts_sortBetweenTheirBounds() {
    session().execute(SCHEMA);
    session().execute("INSERT INTO " + COLUMNS + " VALUES " + UNUSUAL);
    Row unusual = session().execute("SELECT * FROM rows_source.scales").all().getFirst();

    for (Column column : TwoKeyspaces.table(SOURCE, "scales").shape().clustering()) {
      ValueScale scale = ValueScale.of(column.type()).orElseThrow();
      ByteBuffer value = unusual.getBytesUnsafe(column.index());
      assertThat(scale.between(null, null, 16)).as(column.type().toString()).hasSize(15);
      narrow(unusual, column, scale, null, null);
      narrow(unusual, column, scale, value, null);
      narrow(unusual, column, scale, null, value);
    }
  }

  /** Follows one piece down to the smallest, collecting all cuts on the way. */
  private void narrow(
      Row template,
      Column column,
      ValueScale scale,
      @Nullable ByteBuffer lowest,
      @Nullable ByteBuffer highest) {
    List<@Nullable ByteBuffer> ordered = new ArrayList<>();
    Collections.addAll(ordered, lowest, highest);
    int piece = 0;
    for (List<ByteBuffer> cuts = scale.between(lowest, highest, 4);
        !cuts.isEmpty();
        cuts = scale.between(ordered.get(piece), ordered.get(piece + 1), 4)) {
      ordered.addAll(piece + 1, cuts);
      piece += highest != null ? cuts.size() : lowest != null ? 0 : random.nextInt(cuts.size() + 1);
    }
    ordered.removeIf(bound -> bound == null);
    assertThat(sortedByDatabase(template, column, ordered))
        .as(column.type().toString())
        .isEqualTo(ordered);
  }

  private List<@Nullable ByteBuffer> sortedByDatabase(
      Row template, Column column, List<@Nullable ByteBuffer> values) {
    PreparedStatement insert =
        session().prepare("INSERT INTO " + COLUMNS + " VALUES (?" + ",?".repeat(13) + ")");
    int partition = ++partitions;
    var batch = BatchStatement.builder(BatchType.UNLOGGED);
    for (ByteBuffer value : values) {
      var row = insert.boundStatementBuilder().setInt(0, partition);
      for (int i = 1; i < template.size(); i++) {
        row = row.setBytesUnsafe(i, i == column.index() ? value : template.getBytesUnsafe(i));
      }
      batch.addStatement(row.build());
    }
    session().execute(batch.build());
    List<@Nullable ByteBuffer> sorted = new ArrayList<>();
    for (Row row : session().execute("SELECT * FROM rows_source.scales WHERE k = " + partition)) {
      sorted.add(row.getBytesUnsafe(column.index()));
    }
    return sorted;
  }
}
