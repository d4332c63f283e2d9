package dev.weir.node.server.operations.telemetry;

import dev.weir.messages.ErrorCode;

/** What a request's error says about its cause. */
public enum FailureKind {
  /** The database or Weir has failed. */
  FAULT,
  /** The request was shed because of load. */
  OVERLOAD,
  /** The request is invalid, or its caller lacks a login or a permission. */
  MISTAKE,
  /** The client goes on by itself, so its application sees no error. */
  ROUTINE;

  /** Classifies an error that a node has sent to a caller. */
  public static FailureKind of(ErrorCode code) {
    return switch (code) {
      case OVERLOADED -> OVERLOAD;
      case DRAINING, IMPORT_UNKNOWN, WORKERS_EXHAUSTED -> ROUTINE;
      case MALFORMED_FRAME,
          FRAME_TOO_LARGE,
          UNAUTHENTICATED,
          FORBIDDEN,
          INVALID_ARGUMENT,
          CONTENT_TOO_LARGE,
          TIMESTAMP_IN_FUTURE,
          UNKNOWN_OPERATION,
          IMPORT_UNDER_WAY ->
          MISTAKE;
      default -> FAULT;
    };
  }
}
