package dev.weir.node.copy.messages;

import dev.weir.messages.AppendAll;
import dev.weir.messages.AppendBatches;
import dev.weir.messages.Body;
import dev.weir.node.copy.rows.read.RowScan;
import dev.weir.node.copy.rows.read.TableRow;
import java.util.ArrayList;
import java.util.List;

/** Cuts a scan into groups of converted rows. Each group fits one {@link AppendBatches}. */
final class RowGroups {

  /** Leaves room for one more message of any size. */
  private static final int FULL_BYTES = AppendAll.MAX_BYTES - Body.MAX_BYTES;

  /** A converted row, with its partition's token. */
  record Row(long token, Wanted wanted) {}

  private final RowScan scan;
  private final SourceRows source;

  RowGroups(RowScan scan, SourceRows source) {
    this.scan = scan;
    this.source = source;
  }

  /** The next rows, in the table's order; empty at the end. */
  List<Row> next() {
    List<Row> rows = new ArrayList<>();
    int bytes = 0;
    int partitions = 0;
    while (rows.size() < AppendAll.MAX_MESSAGES
        && bytes < FULL_BYTES
        && partitions < AppendBatches.MAX_BATCHES) {
      TableRow read = scan.next();
      if (read == null) {
        break;
      }
      Wanted wanted = source.convert(read);
      if (rows.isEmpty()
          || !rows.getLast().wanted.key().partition().equals(wanted.key().partition())) {
        partitions++;
      }
      if (wanted instanceof Wanted.Present present) {
        bytes += present.message().body().bytes();
      }
      rows.add(new Row(read.token(), wanted));
    }
    return rows;
  }
}
