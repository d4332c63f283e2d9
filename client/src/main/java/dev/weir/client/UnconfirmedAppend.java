package dev.weir.client;

import dev.weir.messages.MessageId;
import dev.weir.messages.WeirException;

/** The failure of an append that generated its id, and may have stored its message. */
final class UnconfirmedAppend extends WeirException {

  private UnconfirmedAppend(WeirException failure) {
    super(failure.code(), failure.getMessage(), failure.retryAfter());
  }

  /** Returns the failure itself if the append has certainly had no effect. */
  static WeirException of(WeirException failure, MessageId id) {
    if (failure.code().isNotApplied()) {
      return failure;
    }
    var unconfirmed = new UnconfirmedAppend(failure);
    unconfirmed.initCause(failure);
    return unconfirmed.withAdvice(
        "The message may be stored as %s, and another append would get a new id. To repeat an append safely, get its id from newMessageId() first."
            .formatted(id));
  }

  @Override
  public boolean isSafeToRepeat() {
    return false;
  }
}
