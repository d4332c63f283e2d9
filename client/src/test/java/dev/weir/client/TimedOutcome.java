package dev.weir.client;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.util.Optional;
import java.util.concurrent.CompletionStage;

/** A request's result and its completion time in virtual time. */
final class TimedOutcome {

  private final CompletionStage<?> stage;
  private long atNanos = -1;
  private Optional<ErrorCode> failure = Optional.empty();

  TimedOutcome(VirtualTime time, CompletionStage<?> stage) {
    this.stage = stage;
    then(() -> atNanos = time.nowNanos());
    CompletionStage<?> unused =
        stage.whenComplete((answer, cause) -> {
          if (cause != null) {
            failure = Optional.of(WeirException.of(cause).code());
          }
        });
  }

  boolean isThere() {
    return atNanos >= 0;
  }

  long atNanos() {
    return atNanos;
  }

  /** Empty if the request is pending or succeeded. */
  Optional<ErrorCode> failure() {
    return failure;
  }

  /** Whether it succeeded. */
  boolean isGood() {
    return isThere() && failure.isEmpty();
  }

  void then(Runnable next) {
    CompletionStage<?> unused = stage.whenComplete((answer, cause) -> next.run());
  }
}
