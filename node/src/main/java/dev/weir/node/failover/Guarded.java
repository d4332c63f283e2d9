package dev.weir.node.failover;

import dev.weir.messages.Room;
import dev.weir.topology.Region;

/**
 * A region protected by a bulkhead and circuit breakers. Each admitted attempt must call {@link
 * #settle} and {@link #leave} exactly once. Thread-safe and non-blocking.
 */
sealed interface Guarded permits Home, Peer {

  Region region();

  Room room();

  /** Whether an attempt would probably be admitted now. */
  boolean isUsable();

  /** Checks the bulkhead, then the breakers. */
  Admittance enter(Nature nature);

  /** Reports an attempt's outcome to the breakers. */
  void settle(Nature nature, Verdict verdict, long tookNanos, String why);

  /** Releases the bulkhead permit. */
  void leave(Nature nature);

  RegionStatus status();
}
