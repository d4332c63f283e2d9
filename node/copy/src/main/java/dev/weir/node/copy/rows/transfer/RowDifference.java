package dev.weir.node.copy.rows.transfer;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.TimeUnit.MICROSECONDS;

import dev.weir.node.copy.rows.read.Cell;
import dev.weir.node.copy.rows.read.TableRow;
import dev.weir.node.copy.rows.schema.Column;
import dev.weir.node.copy.rows.schema.Column.Kind;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * How the two rows of a key differ. At least one is present.
 *
 * @param mismatches empty if only one side has the row, and it has no cells
 */
record RowDifference(
    @Nullable TableRow source, @Nullable TableRow target, List<Mismatch> mismatches) {

  /** A TTL starts when its write arrives, so the same cell expires later in the target. */
  static final long EXPIRY_TOLERANCE_SECONDS = 60;

  /** Limits what a comparison remembers of a row. */
  private static final int MAX_FINGERPRINTS = 16;

  /**
   * A cell that is missing, extra or different. A list differs as a whole: all the source's
   * elements are missing, and all the target's are extra.
   */
  record Mismatch(@Nullable Cell source, @Nullable Cell target) {
    Cell either() {
      return source != null ? source : requireNonNull(target);
    }
  }

  /** Where a cell lies in its row. */
  private record CellKey(int column, ByteBuffer path) {
    static CellKey of(Cell cell) {
      return new CellKey(cell.column().index(), cell.path());
    }
  }

  /**
   * Compares values, and write times and expiry where both databases return them.
   *
   * @param graceSeconds a cell that expires within this time may be absent on the other side
   */
  static Optional<RowDifference> between(
      @Nullable TableRow source, @Nullable TableRow target, long graceSeconds) {
    TableRow either = source != null ? source : target;
    if (either == null || (source != null && target != null && arePlainlyEqual(source, target))) {
      return Optional.empty();
    }
    List<Cell> inSource = source == null ? List.of() : source.cells();
    List<Cell> inTarget = target == null ? List.of() : target.cells();
    long expiring = MICROSECONDS.toSeconds(either.readAt()) + graceSeconds;
    List<Mismatch> mismatches = new ArrayList<>();
    compareByPosition(inSource, inTarget, expiring, mismatches);
    compareLists(inSource, inTarget, expiring, mismatches);
    boolean isBareKey =
        (source == null || target == null) && inSource.isEmpty() && inTarget.isEmpty();
    return isBareKey || !mismatches.isEmpty()
        ? Optional.of(new RowDifference(source, target, mismatches))
        : Optional.empty();
  }

  /** The row that was read first, which is the target's if it has one. */
  TableRow row() {
    return target != null ? target : requireNonNull(source);
  }

  /** Whether a repair would take something from the target for good. */
  boolean deletes() {
    if (source == null) {
      return true;
    }
    Map<Integer, List<Cell>> wanted = lists(cells(Mismatch::source));
    return mismatches.stream()
            .anyMatch(each -> each.source() == null && each.either().column().kind() != Kind.LIST)
        || lists(cells(Mismatch::target)).entrySet().stream()
            .anyMatch(found ->
                !holdsInOrder(wanted.getOrDefault(found.getKey(), List.of()), found.getValue()));
  }

  /**
   * Returns hashes of the mismatches. A later read has one of them too if that cell still differs
   * and neither side has changed it.
   */
  Set<Integer> fingerprints() {
    return fingerprints(each -> 31 * hash(each.source()) + Integer.reverse(hash(each.target())));
  }

  /** Like {@link #fingerprints()}, but the source may have changed the cell. */
  Set<Integer> fingerprintsOfTarget() {
    return fingerprints(each -> hash(each.target()));
  }

  private Set<Integer> fingerprints(ToIntFunction<Mismatch> hash) {
    Set<Integer> fingerprints = new HashSet<>();
    Map<Integer, Integer> ofLists = new HashMap<>();
    for (Mismatch mismatch : mismatches) {
      Column column = mismatch.either().column();
      int value = hash.applyAsInt(mismatch);
      if (column.kind() == Kind.LIST) {
        // An element of a side that the hash ignores gives 0, and must not change the list's hash.
        ofLists.merge(column.index(), value, (sum, next) -> next == 0 ? sum : 31 * sum + next);
      } else if (fingerprints.size() < MAX_FINGERPRINTS) {
        fingerprints.add(Objects.hash(CellKey.of(mismatch.either()), value));
      }
    }
    ofLists.forEach((column, sum) -> fingerprints.add(Objects.hash(column, sum)));
    return fingerprints.isEmpty() ? Set.of(Boolean.hashCode(source == null)) : fingerprints;
  }

  private List<Cell> cells(Function<Mismatch, @Nullable Cell> side) {
    return mismatches.stream().map(side).filter(Objects::nonNull).toList();
  }

  /** Whether a list starts with the elements of another. */
  static boolean startsWith(List<Cell> list, List<Cell> start) {
    return start.size() <= list.size() && areEqual(list.subList(0, start.size()), start);
  }

  private static boolean holdsInOrder(List<Cell> list, List<Cell> elements) {
    int found = 0;
    for (Cell cell : list) {
      if (found < elements.size() && areEqual(cell, elements.get(found))) {
        found++;
      }
    }
    return found == elements.size();
  }

  private static int hash(@Nullable Cell cell) {
    return cell == null ? 0 : Objects.hash(CellKey.of(cell), cell.value(), cell.writeTime());
  }

  private static boolean arePlainlyEqual(TableRow source, TableRow target) {
    long apart = MICROSECONDS.toSeconds(Math.abs(source.readAt() - target.readAt()));
    return apart < EXPIRY_TOLERANCE_SECONDS && source.hasBytesOf(target);
  }

  private static void compareByPosition(
      List<Cell> inSource, List<Cell> inTarget, long expiring, List<Mismatch> mismatches) {
    Map<CellKey, Cell> unmatched = new LinkedHashMap<>();
    for (Cell cell : inTarget) {
      if (cell.column().kind() != Kind.LIST) {
        unmatched.put(CellKey.of(cell), cell);
      }
    }
    for (Cell cell : inSource) {
      if (cell.column().kind() != Kind.LIST) {
        Cell twin = unmatched.remove(CellKey.of(cell));
        if (twin == null ? cell.expiry() > expiring : !areEqual(cell, twin)) {
          mismatches.add(new Mismatch(cell, twin));
        }
      }
    }
    for (Cell cell : unmatched.values()) {
      if (cell.expiry() > expiring) {
        mismatches.add(new Mismatch(null, cell));
      }
    }
  }

  private static void compareLists(
      List<Cell> inSource, List<Cell> inTarget, long expiring, List<Mismatch> mismatches) {
    Map<Integer, List<Cell>> ofSource = lists(inSource);
    Map<Integer, List<Cell>> ofTarget = lists(inTarget);
    ofTarget.keySet().forEach(column -> ofSource.putIfAbsent(column, List.of()));
    ofSource.forEach((column, wanted) -> {
      List<Cell> found = ofTarget.getOrDefault(column, List.of());
      if (!areEqual(wanted, found)
          && !areEqual(lasting(wanted, expiring), lasting(found, expiring))) {
        wanted.forEach(cell -> mismatches.add(new Mismatch(cell, null)));
        found.forEach(cell -> mismatches.add(new Mismatch(null, cell)));
      }
    });
  }

  private static Map<Integer, List<Cell>> lists(List<Cell> cells) {
    Map<Integer, List<Cell>> lists = new TreeMap<>();
    for (Cell cell : cells) {
      if (cell.column().kind() == Kind.LIST) {
        lists.computeIfAbsent(cell.column().index(), _ -> new ArrayList<>()).add(cell);
      }
    }
    return lists;
  }

  private static List<Cell> lasting(List<Cell> cells, long expiring) {
    return cells.stream().filter(cell -> cell.expiry() > expiring).toList();
  }

  private static boolean areEqual(List<Cell> a, List<Cell> b) {
    return a.size() == b.size()
        && IntStream.range(0, a.size()).allMatch(i -> areEqual(a.get(i), b.get(i)));
  }

  private static boolean areEqual(Cell a, Cell b) {
    if (!a.value().equals(b.value())) {
      return false;
    }
    return !a.isTimed()
        || !b.isTimed()
        || (a.writeTime() == b.writeTime()
            && Math.abs(a.expiry() - b.expiry()) <= EXPIRY_TOLERANCE_SECONDS);
  }
}
