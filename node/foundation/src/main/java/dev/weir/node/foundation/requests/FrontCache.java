package dev.weir.node.foundation.requests;

import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Remembers for a second what a shared cache has returned. A hit writes to no memory, whereas a
 * cache with an eviction policy records each access. Thread-safe without a lock, because a race
 * only repeats a lookup.
 *
 * @param <K> the key
 * @param <V> the value
 */
public final class FrontCache<K, V> {
  private static final int SLOT_BITS = 12;

  /** 2^32 divided by the golden ratio. */
  private static final int MIXER = 0x9e3779b9;

  private static final long KEPT_NANOS = TimeUnit.SECONDS.toNanos(1);

  private record Slot<K, V>(K key, V value, long foundNanos) {}

  private final AtomicReferenceArray<@Nullable Slot<K, V>> slots =
      new AtomicReferenceArray<>(1 << SLOT_BITS);
  private final Function<K, V> source;

  public FrontCache(Function<K, V> source) {
    this.source = source;
  }

  public V get(K key, long nowNanos) {
    int index = (key.hashCode() * MIXER) >>> (Integer.SIZE - SLOT_BITS);
    Slot<K, V> slot = slots.get(index);
    if (slot != null && nowNanos - slot.foundNanos() < KEPT_NANOS) {
      return slot.key().equals(key) ? slot.value() : source.apply(key);
    }
    V value = source.apply(key);
    slots.set(index, new Slot<>(key, value, nowNanos));
    return value;
  }
}
