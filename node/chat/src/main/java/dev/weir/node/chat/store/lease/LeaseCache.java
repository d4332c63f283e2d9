package dev.weir.node.chat.store.lease;

import dev.weir.client.ids.EighthGrant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Caches the last seen lease of each {@linkplain LeaseSlots slot}, to find free worker numbers
 * without a query. The cache only picks candidates; the database decides. Slots that this node is
 * trying to lease count as taken. Thread-safe.
 */
final class LeaseCache {

  /**
   * A slot that appears to be free.
   *
   * @param last its previous lease, if any
   */
  record Free(int slot, Optional<LeaseRow> last) {}

  private static final long FAILED_RANK = 1L << Integer.SIZE;

  /** A slot with unavailable replicas is tried last for this long. */
  private static final long FAILED_MICROS = TimeUnit.SECONDS.toMicros(10);

  /** Guards the fields below. */
  private final Object lock = new Object();

  private final @Nullable LeaseRow[] rows = new LeaseRow[LeaseSlots.COUNT];
  private final Set<Integer> tried = new HashSet<>();

  /** For each slot, when its replicas were last unavailable, in microseconds. */
  private final Map<Integer, Long> failed = new HashMap<>();

  /** Records what a transaction found or wrote; empty if the slot has no row. */
  void put(int slot, Optional<LeaseRow> row) {
    synchronized (lock) {
      rows[slot] = row.orElse(null);
    }
  }

  /** Records a row from one replica, unless a newer one is cached. */
  void putUnlessOlder(int slot, LeaseRow row) {
    synchronized (lock) {
      if (slot >= 0
          && slot < rows.length
          && get(slot).filter(old -> old.isNewerThan(row)).isEmpty()) {
        rows[slot] = row;
      }
    }
  }

  Optional<LeaseRow> get(int slot) {
    synchronized (lock) {
      return Optional.ofNullable(rows[slot]);
    }
  }

  /** Records that the slot's replicas are unavailable. */
  void failed(int slot, long nowMicros) {
    synchronized (lock) {
      failed.put(slot, nowMicros);
    }
  }

  /**
   * Reserves an apparently free worker number until {@link #done}.
   *
   * @param bound the exclusive upper bound of the number
   */
  Optional<Free> tryFor(UUID holder, long nowMicros, int bound) {
    synchronized (lock) {
      IntStream free = IntStream.range(0, bound).filter(worker -> isFree(worker, nowMicros));
      return reserve(holder, free, nowMicros);
    }
  }

  /**
   * Reserves an apparently free eighth until {@link #done}. The eighths of divided numbers come
   * first, then those of free numbers, both from the lowest number up. This packs the eighths.
   *
   * @param bound the exclusive upper bound of the worker number
   * @param window how many of the first free eighths are candidates. Concurrent requests spread
   *     over them
   */
  Optional<Free> tryEighthFor(UUID holder, long nowMicros, int bound, int window) {
    synchronized (lock) {
      IntStream free =
          IntStream.concat(
                  IntStream.range(0, bound).filter(worker -> isDivided(worker, nowMicros)),
                  IntStream.range(0, bound).filter(worker -> isFree(worker, nowMicros)))
              .flatMap(LeaseCache::eighthsOf)
              .filter(slot -> isFree(slot, nowMicros));
      return reserve(holder, free.limit(window), nowMicros);
    }
  }

  private static IntStream eighthsOf(int worker) {
    return IntStream.range(0, EighthGrant.PER_WORKER).map(eighth -> LeaseSlots.of(worker, eighth));
  }

  private boolean isFree(int slot, long nowMicros) {
    LeaseRow row = rows[slot];
    return (row == null || row.isOver(nowMicros)) && !tried.contains(slot);
  }

  /**
   * Whether the number is divided at this time. A node with a faster clock may have divided it from
   * a later time on.
   */
  private boolean isDivided(int worker, long nowMicros) {
    LeaseRow row = rows[worker];
    return row != null
        && row.isDivided()
        && row.sinceMicros() <= nowMicros
        && !row.isOver(nowMicros);
  }

  /**
   * Reserves the first candidate in the holder's own order, which is the same on every node. A
   * retry after a lost response therefore finds the holder's row, unless the candidates have
   * changed.
   */
  private Optional<Free> reserve(UUID holder, IntStream candidates, long nowMicros) {
    failed.values().removeIf(at -> Math.abs(nowMicros - at) > FAILED_MICROS);
    Optional<Integer> first =
        candidates.boxed().min(Comparator.comparingLong(slot -> preference(holder, slot)));
    first.ifPresent(tried::add);
    return first.map(slot -> new Free(slot, get(slot)));
  }

  /** A slot's position in the holder's order; recently failed slots come last. */
  private long preference(UUID holder, int slot) {
    int rank = rank(holder, slot);
    return failed.containsKey(slot) ? FAILED_RANK + rank : rank;
  }

  private static int rank(UUID holder, int slot) {
    return new SplittableRandom(holder.getLeastSignificantBits() + slot).nextInt();
  }

  void done(int slot) {
    synchronized (lock) {
      tried.remove(slot);
    }
  }

  /**
   * The slot of the holder's unexpired lease, if one is cached.
   *
   * @param eighth whether to look for an eighth or for a whole number
   */
  OptionalInt slotOf(UUID holder, boolean eighth, long nowMicros) {
    synchronized (lock) {
      for (int slot = 0; slot < rows.length; slot++) {
        LeaseRow row = rows[slot];
        if (row != null
            && row.holder().equals(holder)
            && !row.isOver(nowMicros)
            && LeaseSlots.isEighth(slot) == eighth) {
          return OptionalInt.of(slot);
        }
      }
      return OptionalInt.empty();
    }
  }
}
