package dev.weir.node.failover;

/** Reports a failure to a Resilience4j breaker. Never thrown. */
final class BreakerSignal extends Exception {

  private static final long serialVersionUID = 1;

  BreakerSignal(String message) {
    super(message, null, false, false);
  }
}
