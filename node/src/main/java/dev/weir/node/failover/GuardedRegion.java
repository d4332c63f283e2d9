package dev.weir.node.failover;

import dev.weir.messages.RequestHandler;
import dev.weir.topology.Region;

/**
 * A region protected by a bulkhead and circuit breakers. Each admitted attempt must call {@link
 * #recordOutcome} and {@link #release} exactly once. Thread-safe and non-blocking.
 */
sealed interface GuardedRegion permits GuardedLocalRegion, GuardedRemoteRegion {

  Region region();

  RequestHandler handler();

  /** Whether an attempt would probably be admitted now. */
  boolean isUsable();

  /** Checks the bulkhead, then the breakers. */
  AdmissionResult tryAcquire(RequestTraits traits);

  /** Reports an attempt's outcome to the breakers. */
  void recordOutcome(RequestTraits traits, AttemptOutcome outcome, long tookNanos, String why);

  /** Releases the bulkhead permit. */
  void release(RequestTraits traits);

  RegionStatus status();
}
