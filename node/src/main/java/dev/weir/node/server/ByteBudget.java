package dev.weir.node.server;

import java.util.concurrent.atomic.AtomicLong;

/** A memory limit shared by all connections of a node. Thread-safe. */
final class ByteBudget {

  private final long max;
  private final AtomicLong taken = new AtomicLong();

  ByteBudget(long max) {
    this.max = max;
  }

  boolean tryAcquire(long bytes) {
    if (taken.addAndGet(bytes) <= max) {
      return true;
    }
    taken.addAndGet(-bytes);
    return false;
  }

  /** Counts bytes already in use, even beyond the limit. A negative value releases bytes. */
  void count(long bytes) {
    taken.addAndGet(bytes);
  }

  boolean isSpent() {
    return taken.get() >= max;
  }

  /** Bytes in use. */
  long taken() {
    return taken.get();
  }
}
