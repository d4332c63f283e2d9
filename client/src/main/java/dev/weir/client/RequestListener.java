package dev.weir.client;

import dev.weir.messages.ErrorCode;
import java.time.Duration;
import java.util.Optional;

/** Receives the outcome of each request, for metrics. See {@link WeirClient#addListener}. */
@FunctionalInterface
public interface RequestListener {

  /**
   * Runs once per request, before the caller gets the result. Must be thread-safe and must not
   * block, because it may run on the event loop. Its exceptions go to the thread's
   * uncaught-exception handler and do not affect the request.
   *
   * @param operation the request's type in snake case, such as {@code append} or {@code history};
   *     {@code generate_id} when a node generates a message id
   * @param elapsed the time since submission, including retries
   * @param error empty if the request succeeded
   */
  void onCompletion(String operation, Duration elapsed, Optional<ErrorCode> error);
}
