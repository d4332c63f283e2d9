package dev.weir.node.failover;

/** Whether a region's bulkhead and circuit breakers admit an attempt. */
enum AdmissionResult {
  ADMITTED,
  /** The region's bulkhead is full. */
  FULL,
  /** The region's breaker is open. */
  OPEN,
  /** The channel's own breaker is open. */
  CHANNEL_OPEN
}
