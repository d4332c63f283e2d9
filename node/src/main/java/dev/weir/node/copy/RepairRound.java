package dev.weir.node.copy;

import dev.weir.node.copy.state.MissedKey;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToIntFunction;

/**
 * Decides which repairs a batch of missed keys needs, and what is left afterwards. Thread-safe and
 * free of I/O.
 */
final class RepairRound {

  private static final Duration FIRST_RETRY = Duration.ofMillis(500);
  private static final int MAX_DOUBLINGS = 6;

  /** The rows under a key prefix. */
  record Rows(String table, List<ByteBuffer> values) {}

  /**
   * One repair, which stands for all equal or narrower keys.
   *
   * @param oldestMillis when the first of them was missed
   */
  record Repair(Rows rows, long oldestMillis, long dueMillis, int tries) {

    private Repair and(Repair other) {
      return new Repair(
          rows,
          Math.min(oldestMillis, other.oldestMillis),
          Math.min(dueMillis, other.dueMillis),
          Math.max(tries, other.tries));
    }
  }

  private final List<MissedKey> unsettled = new ArrayList<>();
  private final Map<Rows, MissedKey> failed = new LinkedHashMap<>();
  private final Map<Rows, Repair> untried = new LinkedHashMap<>();
  private final List<List<Repair>> due = new ArrayList<>();
  private final Map<String, Integer> errorsInARow = new HashMap<>();
  private final int maxErrorsInARow;
  private boolean hasRepaired;

  /**
   * Groups {@code keys}, which were read at {@code nowMillis}.
   *
   * @param maxErrorsInARow after this many, the round starts no further repair of that table
   */
  RepairRound(
      List<MissedKey> keys,
      ToIntFunction<String> partitionColumns,
      int maxErrorsInARow,
      long nowMillis) {
    this.maxErrorsInARow = maxErrorsInARow;
    Map<Rows, Map<Rows, Repair>> partitions = new LinkedHashMap<>();
    for (MissedKey key : keys) {
      if (key.sinceMillis() > nowMillis) {
        unsettled.add(key);
        continue;
      }
      int columns = Math.min(partitionColumns.applyAsInt(key.table()), key.values().size());
      Rows rows = new Rows(key.table(), key.values());
      var repair = new Repair(rows, key.sinceMillis(), key.dueMillis(), key.tries());
      partitions
          .computeIfAbsent(
              new Rows(key.table(), key.values().subList(0, columns)), _ -> new LinkedHashMap<>())
          .merge(rows, repair, Repair::and);
    }
    partitions.forEach((partition, repairs) -> add(merged(partition, repairs), nowMillis));
  }

  private static Collection<Repair> merged(Rows partition, Map<Rows, Repair> repairs) {
    if (!repairs.containsKey(partition)) {
      return repairs.values();
    }
    return List.of(repairs.values().stream().reduce(repairs.get(partition), Repair::and));
  }

  private void add(Collection<Repair> repairs, long nowMillis) {
    repairs.forEach(repair -> untried.put(repair.rows(), repair));
    List<Repair> now = repairs.stream().filter(repair -> repair.dueMillis() <= nowMillis).toList();
    if (!now.isEmpty()) {
      due.add(now);
    }
  }

  /** Returns the due repairs by partition. Those of one partition must run one after another. */
  List<List<Repair>> due() {
    return due;
  }

  /** Like {@link #due}, but keys that keep failing come after the others. */
  List<List<Repair>> dueLeastTriedFirst() {
    Comparator<Repair> order =
        Comparator.comparingInt(Repair::tries)
            .thenComparing(Repair::oldestMillis, Comparator.reverseOrder());
    return due.stream().sorted(Comparator.comparing(List::getFirst, order)).toList();
  }

  /** False while the repair's table is given up, so that a full target costs the source little. */
  synchronized boolean mayStart(Repair repair) {
    return errorsInARow.getOrDefault(repair.rows().table(), 0) < maxErrorsInARow;
  }

  /** Whether errors have ended the repairs of a table. */
  synchronized boolean hasGivenUp() {
    return errorsInARow.values().stream().anyMatch(errors -> errors >= maxErrorsInARow);
  }

  synchronized boolean hasRepaired() {
    return hasRepaired;
  }

  synchronized void succeeded(Repair repair) {
    untried.remove(repair.rows());
    errorsInARow.remove(repair.rows().table());
    hasRepaired = true;
  }

  /** Records a repair that ended with a database's error. */
  synchronized void failedWithError(Repair repair, long nowMillis) {
    errorsInARow.merge(repair.rows().table(), 1, Integer::sum);
    failed(repair, nowMillis);
  }

  /** Records a repair that left a difference. */
  synchronized void failed(Repair repair, long nowMillis) {
    Rows rows = repair.rows();
    long next = nowMillis + (FIRST_RETRY.toMillis() << Math.min(repair.tries(), MAX_DOUBLINGS));
    untried.remove(rows);
    failed.put(
        rows,
        new MissedKey(
            rows.table(), rows.values(), repair.oldestMillis(), next, repair.tries() + 1));
  }

  /** Returns the keys to list again. Failed ones come last, so that they starve no others. */
  synchronized List<MissedKey> left() {
    List<MissedKey> left = new ArrayList<>(unsettled);
    untried.forEach((rows, repair) ->
        left.add(
            new MissedKey(
                rows.table(),
                rows.values(),
                repair.oldestMillis(),
                repair.dueMillis(),
                repair.tries())));
    left.addAll(failed.values());
    return left;
  }
}
