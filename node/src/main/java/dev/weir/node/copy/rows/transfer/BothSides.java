package dev.weir.node.copy.rows.transfer;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.read.TableReader;
import dev.weir.node.copy.rows.read.TableRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Looks at the same rows in both databases, at most {@link TableReader#MAX_LOOKS} at a time. */
record BothSides(TableReader source, TableReader target, Runnable onRead) {

  /**
   * Returns the differences under some keys.
   *
   * <p>The target is read first. Every write reaches the source before the target, so a cell that
   * only the target shows has been deleted. In the other order it could be new.
   */
  List<RowDifference> look(List<KeyPrefix> keys, long graceSeconds) {
    List<Optional<TableRow>> inTarget = target.look(keys, ConsistencyLevel.LOCAL_QUORUM, onRead);
    List<Optional<TableRow>> inSource = source.look(keys, ConsistencyLevel.LOCAL_QUORUM, onRead);
    return differences(inSource, inTarget, graceSeconds);
  }

  /**
   * Reads the source again from all replicas where mending would delete. A quorum can miss a write
   * that one replica has acknowledged.
   */
  List<RowDifference> confirmDeletions(List<RowDifference> found) {
    List<RowDifference> deleting = found.stream().filter(RowDifference::deletes).toList();
    List<RowDifference> confirmed =
        differences(
            source.look(keys(deleting), ConsistencyLevel.ALL, onRead),
            deleting.stream().map(each -> Optional.ofNullable(each.target())).toList(),
            0);
    found.stream().filter(each -> !each.deletes()).forEach(confirmed::add);
    return confirmed;
  }

  static List<KeyPrefix> keys(List<RowDifference> differences) {
    return differences.stream().map(each -> each.row().key()).toList();
  }

  private static List<RowDifference> differences(
      List<Optional<TableRow>> inSource, List<Optional<TableRow>> inTarget, long graceSeconds) {
    List<RowDifference> found = new ArrayList<>();
    for (int i = 0; i < inSource.size(); i++) {
      RowDifference.between(
              inSource.get(i).orElse(null), inTarget.get(i).orElse(null), graceSeconds)
          .ifPresent(found::add);
    }
    return found;
  }
}
