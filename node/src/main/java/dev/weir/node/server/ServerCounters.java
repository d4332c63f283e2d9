package dev.weir.node.server;

import dev.weir.messages.ErrorCode;
import java.util.concurrent.atomic.LongAdder;

/** The server's counters of responses and refusals. */
final class ServerCounters {

  private final LongAdder answered = new LongAdder();
  private final LongAdder sharedAnswers = new LongAdder();
  private final LongAdder sharedBytes = new LongAdder();
  private final LongAdder unauthorized = new LongAdder();
  private final LongAdder[] refused = new LongAdder[ErrorCode.values().length];

  ServerCounters() {
    for (int i = 0; i < refused.length; i++) {
      refused[i] = new LongAdder();
    }
  }

  /**
   * Counts sent responses.
   *
   * @param shared how many of them used messages encoded once for many clients
   * @param bytes the size of those messages
   */
  void answered(int answers, int shared, long bytes) {
    answered.add(answers);
    if (shared > 0) {
      sharedAnswers.add(shared);
      sharedBytes.add(bytes);
    }
  }

  void unauthorized() {
    unauthorized.increment();
  }

  /** Counts a connection that was refused or closed with this error. */
  void refused(ErrorCode code) {
    refused[code.ordinal()].increment();
  }

  long answers() {
    return answered.sum();
  }

  long sharedAnswers() {
    return sharedAnswers.sum();
  }

  long sharedBytes() {
    return sharedBytes.sum();
  }

  long unauthorizedRequests() {
    return unauthorized.sum();
  }

  long refusals(ErrorCode code) {
    return refused[code.ordinal()].sum();
  }
}
