package dev.weir.node.failover;

import dev.weir.messages.WeirException;

/** What an attempt's result says about its region's health. */
enum AttemptOutcome {
  GOOD,
  FAILED,
  /** Nothing: the request was invalid, cancelled or refused as overload. */
  NEUTRAL;

  /**
   * Classifies a failure.
   *
   * @param hadEnoughTime whether a timeout counts against the region
   */
  static AttemptOutcome of(WeirException failure, boolean hadEnoughTime) {
    return switch (failure.code()) {
      case UNAVAILABLE, OUTCOME_UNKNOWN, NOT_CONNECTED, CONNECTION_LOST -> FAILED;
      case DEADLINE_EXCEEDED -> hadEnoughTime ? FAILED : NEUTRAL;
      default -> NEUTRAL;
    };
  }
}
