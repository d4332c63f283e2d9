package dev.weir.node.foundation.requests;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;

/**
 * Carries an {@link Outcome} through the stages that serve both CQL and Weir's own protocol. They
 * pass failures as exceptions. {@link Outcome#of} takes it out again.
 */
@SuppressWarnings("serial") // It never leaves the process.
public final class OutcomeException extends WeirException {

  final Outcome<?> outcome;

  /** Metrics and circuit breakers count the failure by its {@code code}. */
  public OutcomeException(ErrorCode code, String message, Outcome<?> outcome) {
    super(code, message);
    this.outcome = outcome;
  }

  /** It is passed on as a value, so a stack trace would only cost time. */
  @Override
  public synchronized Throwable fillInStackTrace() {
    return this;
  }
}
