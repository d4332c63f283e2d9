package dev.weir.node.foundation.metrics;

import java.util.Objects;
import java.util.concurrent.atomic.AtomicReferenceArray;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * A value for each event loop, which a reader sums. Two threads may get the same value, so it needs
 * a lock of its own. That lock is almost never contended, and its memory stays in one processor's
 * cache.
 *
 * @param <T> one stripe's counts
 */
public final class Striped<T> {
  /** A power of two. The loops start in a row, so their thread ids fall into different stripes. */
  static final int STRIPES = 4 * Integer.highestOneBit(Runtime.getRuntime().availableProcessors());

  private final AtomicReferenceArray<@Nullable T> stripes = new AtomicReferenceArray<>(STRIPES);
  private final Supplier<T> factory;

  /** Creates each value on its first use. */
  public Striped(Supplier<T> factory) {
    this.factory = factory;
  }

  /** Returns the current thread's value. */
  public T own() {
    int index = (int) Thread.currentThread().threadId() & (STRIPES - 1);
    T known = stripes.get(index);
    if (known != null) {
      return known;
    }
    stripes.compareAndSet(index, null, factory.get());
    return Objects.requireNonNull(stripes.get(index));
  }

  public void forEach(Consumer<T> action) {
    for (int index = 0; index < STRIPES; index++) {
      T each = stripes.get(index);
      if (each != null) {
        action.accept(each);
      }
    }
  }

  public long sum(ToLongFunction<T> part) {
    long sum = 0;
    for (int index = 0; index < STRIPES; index++) {
      T each = stripes.get(index);
      sum += each == null ? 0 : part.applyAsLong(each);
    }
    return sum;
  }
}
