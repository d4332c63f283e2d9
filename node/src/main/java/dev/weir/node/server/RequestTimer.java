package dev.weir.node.server;

import org.jspecify.annotations.Nullable;

/** Records request latencies. Called on any thread; must be fast. */
@FunctionalInterface
public interface RequestTimer {

  /**
   * Records an answered request.
   *
   * @param nanos time since the request was read
   * @param failure null on success
   */
  void took(Class<?> request, long nanos, @Nullable Throwable failure);
}
