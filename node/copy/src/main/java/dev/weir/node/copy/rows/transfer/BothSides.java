package dev.weir.node.copy.rows.transfer;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.read.TableReader;
import dev.weir.node.copy.rows.read.TableRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Reads the same rows by key from the source and the target, at most {@link TableReader#MAX_LOOKS}
 * at a time.
 */
record BothSides(
    TableReader source,
    ConsistencyLevel sourceLevel,
    TableReader target,
    ConsistencyLevel targetLevel,
    DeletionCheck deletions) {

  /** What both sides hold under the key of one row. */
  record Look(KeyPrefix key, @Nullable TableRow source, @Nullable TableRow target) {
    Optional<RowDifference> difference(long graceSeconds) {
      return RowDifference.between(source, target, graceSeconds);
    }

    /**
     * Returns the partition's static cells, as read with this row; empty unless both sides have the
     * row.
     */
    Optional<Look> statics() {
      if (source == null || target == null) {
        return Optional.empty();
      }
      TableRow inSource = source.statics();
      return Optional.of(new Look(inSource.key(), ifLive(inSource), ifLive(target.statics())));
    }

    private static @Nullable TableRow ifLive(TableRow statics) {
      return statics.cells().isEmpty() ? null : statics;
    }
  }

  BothSides at(ConsistencyLevel inSource, ConsistencyLevel inTarget) {
    return new BothSides(source, inSource, target, inTarget, deletions);
  }

  /**
   * Reads some keys.
   *
   * <p>The target is read first. Every write reaches the source before the target, so a cell that
   * only the target shows has been deleted. In the other order it could be new.
   */
  List<Look> look(List<KeyPrefix> keys, Runnable onRead) {
    List<Look> looks = new ArrayList<>();
    if (!keys.isEmpty()) {
      List<Optional<TableRow>> inTarget = target.look(keys, targetLevel, onRead);
      List<Optional<TableRow>> inSource = source.look(keys, sourceLevel, onRead);
      for (int i = 0; i < keys.size(); i++) {
        looks.add(
            new Look(keys.get(i), inSource.get(i).orElse(null), inTarget.get(i).orElse(null)));
      }
    }
    return looks;
  }

  /**
   * Returns the same pairs of rows. Where a repair would delete from the target, the source's row
   * is read again by {@link DeletionCheck}, unless it was read at ALL.
   */
  List<Look> confirmDeletions(List<Look> looks, Runnable onRead) {
    if (sourceLevel == ConsistencyLevel.ALL) {
      return looks;
    }
    List<Look> confirmed = new ArrayList<>();
    List<Look> deleting = new ArrayList<>();
    for (Look look : looks) {
      (look.difference(0).filter(RowDifference::deletes).isPresent() ? deleting : confirmed)
          .add(look);
    }
    if (!deleting.isEmpty()) {
      List<Optional<TableRow>> inSource =
          deletions.look(deleting.stream().map(Look::key).toList(), onRead);
      for (int i = 0; i < deleting.size(); i++) {
        Look look = deleting.get(i);
        confirmed.add(new Look(look.key(), inSource.get(i).orElse(null), look.target()));
      }
    }
    return confirmed;
  }
}
