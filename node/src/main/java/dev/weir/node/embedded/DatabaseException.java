package dev.weir.node.embedded;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.text.MultilineError;

/** A failure of the embedded database. The message gives the cause and the remedy. */
public final class DatabaseException extends WeirException implements MultilineError {

  /** The kind of failure. */
  public enum Reason {
    /** Another process listens on a member's port. */
    PORT_TAKEN,
    /** Another process uses a member's directory. */
    DIRECTORY_TAKEN,
    /** Cassandra's jars are neither installed nor built. */
    JARS_MISSING,
    /** A member exited before the cluster was ready. Its log has the cause. */
    DIED_AT_START,
    /** The cluster was not ready within the start limit. */
    START_TOO_SLOW,
    /** A file or process could not be created. */
    SYSTEM_REFUSED,
    /** The member is not running. */
    NOT_RUNNING,
    /** The waiting thread was interrupted. */
    INTERRUPTED
  }

  private final Reason reason;

  DatabaseException(Reason reason, String message) {
    super(errorCode(reason), message);
    this.reason = reason;
  }

  DatabaseException(Reason reason, String message, Throwable cause) {
    super(errorCode(reason), message, cause);
    this.reason = reason;
  }

  /** Returns a more specific cause than {@link #code()}. */
  public Reason reason() {
    return reason;
  }

  private static ErrorCode errorCode(Reason reason) {
    return reason == Reason.PORT_TAKEN ? ErrorCode.PORT_TAKEN : ErrorCode.DATABASE_FAILED;
  }
}
