package dev.weir.node.cql.statistics;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a value for each of the keys that were used most often of late. A general cache would cost
 * each request more, because most keys come once. Thread-safe.
 *
 * <p>Each bucket follows Misra and Gries. A use earns its key a credit. A new key replaces one
 * without credit, or else takes a credit from all and is not stored. The key with the most uses is
 * never replaced, so a past burst stays in the reports.
 *
 * @param <V> a key's value
 */
final class FrequentKeys<V> {
  private static final int BUCKET_BITS = 8;
  private static final int KEYS_PER_BUCKET = 8;

  /** Bounds the uses that a new key needs to replace an unused one. */
  static final int MAX_CREDIT = 15;

  private final List<Bucket<V>> buckets =
      Stream.generate(Bucket<V>::new).limit(1 << BUCKET_BITS).toList();

  /**
   * Counts a use, and returns the key's value; null if the key is not stored.
   *
   * @param key a hash, whose high bits choose the bucket
   */
  @Nullable V use(long key, Supplier<V> first) {
    return buckets.get((int) (key >>> (Long.SIZE - BUCKET_BITS))).use(key, first);
  }

  List<V> values() {
    List<V> all = new ArrayList<>();
    buckets.forEach(bucket -> bucket.addTo(all));
    return all;
  }

  private static final class Bucket<V> {
    private final long[] keys = new long[KEYS_PER_BUCKET];
    private final int[] credits = new int[KEYS_PER_BUCKET];
    private final long[] uses = new long[KEYS_PER_BUCKET];
    private int mostUsed;
    private final List<V> values = new ArrayList<>(KEYS_PER_BUCKET);

    synchronized @Nullable V use(long key, Supplier<V> first) {
      int free = values.size();
      for (int i = 0; i < values.size(); i++) {
        if (keys[i] == key) {
          credits[i] = Math.min(MAX_CREDIT, credits[i] + 1);
          mostUsed = ++uses[i] > uses[mostUsed] ? i : mostUsed;
          return values.get(i);
        }
        free = credits[i] == 0 && i != mostUsed ? i : free;
      }
      if (free == KEYS_PER_BUCKET) {
        Arrays.setAll(credits, i -> Math.max(0, credits[i] - 1));
        return null;
      }
      if (free == values.size()) {
        values.add(first.get());
      } else {
        values.set(free, first.get());
      }
      keys[free] = key;
      credits[free] = 1;
      uses[free] = 1;
      return values.get(free);
    }

    synchronized void addTo(List<V> all) {
      all.addAll(values);
    }
  }
}
