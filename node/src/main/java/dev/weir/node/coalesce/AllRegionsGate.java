package dev.weir.node.coalesce;

/** Decides whether reading all regions' replicas is worth trying. Thread-safe and non-blocking. */
public interface AllRegionsGate {

  /** Whether to try. If true, the caller must report the outcome. */
  boolean tryAcquire();

  /** Whether the circuit breaker is open, so pending reads should stop waiting. */
  boolean isOpen();

  /** Reports that all replicas answered. */
  void answered(long nanos);

  /** Reports that a replica did not answer. */
  void failed(long nanos);
}
