package dev.weir.node.store;

import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;

/**
 * Caches the last seen lease of each worker number. The cache only picks candidates; the database
 * decides. Numbers that this node is trying to lease count as taken. Thread-safe.
 */
final class LeaseCache {

  /**
   * A worker number that appears to be free.
   *
   * @param last its previous lease, if any
   */
  record Free(int worker, Optional<LeaseRow> last) {}

  private static final int NONE = -1;

  private static final long FAILED_PLACE = 1L << Integer.SIZE;

  /** A number with unavailable replicas is tried last for this long. */
  private static final long FAILED_MICROS = TimeUnit.SECONDS.toMicros(10);

  /** Guards the fields below. */
  private final Object lock = new Object();

  private final Map<Integer, LeaseRow> rows = new HashMap<>();
  private final Set<Integer> tried = new HashSet<>();

  /** For each number, when its replicas were last unavailable, in microseconds. */
  private final Map<Integer, Long> failed = new HashMap<>();

  /** Records a row, unless a newer one is cached. */
  void put(int worker, LeaseRow row) {
    synchronized (lock) {
      rows.merge(worker, row, (old, read) -> old.isNewerThan(read) ? old : read);
    }
  }

  /** Records that the number has no row. */
  void remove(int worker) {
    synchronized (lock) {
      rows.remove(worker);
    }
  }

  /** Records that the number's replicas are unavailable. */
  void failed(int worker, long nowMicros) {
    synchronized (lock) {
      failed.put(worker, nowMicros);
    }
  }

  /**
   * Reserves an apparently free number until {@link #done}. Each holder has its own order of
   * candidates, the same on every node. A retry after a lost response therefore finds the holder's
   * own row.
   *
   * @param bound the exclusive upper bound of the number
   */
  Optional<Free> tryFor(UUID holder, long nowMicros, int bound) {
    synchronized (lock) {
      failed.values().removeIf(at -> Math.abs(nowMicros - at) > FAILED_MICROS);
      int first = NONE;
      for (int worker = 0; worker < bound; worker++) {
        LeaseRow row = rows.get(worker);
        if (!tried.contains(worker)
            && (row == null || row.isOver(nowMicros))
            && (first == NONE || place(holder, worker) < place(holder, first))) {
          first = worker;
        }
      }
      if (first == NONE) {
        return Optional.empty();
      }
      tried.add(first);
      return Optional.of(new Free(first, Optional.ofNullable(rows.get(first))));
    }
  }

  /** A number's position in the holder's order; recently failed numbers come last. */
  private long place(UUID holder, int worker) {
    int rank = rank(holder, worker);
    return failed.containsKey(worker) ? FAILED_PLACE + rank : rank;
  }

  private static int rank(UUID holder, int worker) {
    return new SplittableRandom(holder.getLeastSignificantBits() + worker).nextInt();
  }

  /** The cached row of a number, if it belongs to the holder. */
  Optional<LeaseRow> of(UUID holder, int worker) {
    synchronized (lock) {
      return Optional.ofNullable(rows.get(worker)).filter(row -> row.holder().equals(holder));
    }
  }

  void done(int worker) {
    synchronized (lock) {
      tried.remove(worker);
    }
  }

  /** The number of the holder's unexpired lease, if one is cached. */
  OptionalInt of(UUID holder, long nowMicros) {
    synchronized (lock) {
      return rows.entrySet().stream()
          .filter(entry -> entry.getValue().holder().equals(holder))
          .filter(entry -> !entry.getValue().isOver(nowMicros))
          .mapToInt(Map.Entry::getKey)
          .findFirst();
    }
  }
}
