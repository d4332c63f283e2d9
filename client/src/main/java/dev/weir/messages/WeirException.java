package dev.weir.messages;

import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionException;

/**
 * A failed request, with a stable {@link ErrorCode}. The message gives the offending value. The
 * base class of the client's exceptions.
 */
public class WeirException extends RuntimeException {

  private final ErrorCode code;
  private final Duration retryAfter;
  private String advice = "";

  public WeirException(ErrorCode code, String message) {
    this(code, message, Duration.ZERO);
  }

  /** Creates a failure with a retry-after hint. */
  public WeirException(ErrorCode code, String message, Duration retryAfter) {
    super(message);
    this.code = code;
    this.retryAfter = retryAfter;
  }

  public WeirException(ErrorCode code, String message, Throwable cause) {
    super(message, cause);
    this.code = code;
    this.retryAfter = Duration.ZERO;
  }

  /**
   * Unwraps a stage's failure. Any other exception is a bug, and becomes the cause of an INTERNAL
   * error.
   */
  public static WeirException of(Throwable failure) {
    Throwable cause = failure instanceof CompletionException ? failure.getCause() : failure;
    if (cause instanceof WeirException known) {
      return known;
    }
    Throwable defect = cause == null ? failure : cause;
    return new WeirException(ErrorCode.INTERNAL, "a defect: " + defect, defect);
  }

  /** Creates an INVALID_ARGUMENT failure. */
  public static WeirException invalid(String message) {
    return new WeirException(ErrorCode.INVALID_ARGUMENT, message);
  }

  static void requireValid(MessageId id) {
    if (!id.isValid()) {
      throw invalid("message id %s dates from before 1970".formatted(id));
    }
  }

  static void requireAfter(MessageId id, long atMicros) {
    requireValid(id);
    if (atMicros <= id.unixMicros()) {
      throw invalid(
          "time %d µs is not later than message %s, written at %d µs"
              .formatted(atMicros, id, id.unixMicros()));
    }
  }

  @Override
  public String getMessage() {
    return Objects.requireNonNull(super.getMessage());
  }

  /**
   * Returns the failure to report if an earlier attempt of the write may have been applied. Codes
   * that promise no effect become OUTCOME_UNKNOWN.
   */
  public WeirException afterUnknown() {
    return code.isNotApplied()
        ? new WeirException(
            ErrorCode.OUTCOME_UNKNOWN,
            "an earlier try may have been applied; the last try failed: " + getMessage(),
            retryAfter)
        : this;
  }

  public ErrorCode code() {
    return code;
  }

  /**
   * Whether the same call may succeed later, and cannot store a message twice. Wait for {@link
   * #retryAfter} first.
   */
  public boolean isSafeToRepeat() {
    return switch (code) {
      case DEADLINE_EXCEEDED, OVERLOADED, TOO_MANY_REQUESTS, WORKERS_EXHAUSTED -> true;
      default -> code.isRetryable();
    };
  }

  /** What the user can do: the advice for this case, or else that of the {@link #code}. */
  public String advice() {
    return advice.isEmpty() ? code.advice() : advice;
  }

  /**
   * Sets the advice for this case, and returns this exception. Call it before throwing. The advice
   * stays in this process, because the protocol carries only code and message.
   */
  public WeirException withAdvice(String advice) {
    this.advice = advice;
    return this;
  }

  /** How long to wait before retrying; zero if the node gave no hint. */
  public Duration retryAfter() {
    return retryAfter;
  }

  @Override
  public String toString() {
    return getClass().getName() + ": " + code + ": " + getMessage();
  }
}
