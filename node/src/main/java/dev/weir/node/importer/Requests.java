package dev.weir.node.importer;

import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Messages;
import dev.weir.messages.Request;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Sends an import's requests and retries transient failures. Retries are safe because ids derive
 * from the source. A request keeps its sender thread during backoff, which reduces the load on a
 * failing node.
 */
final class Requests {

  private final Messages messages;
  private final Supplier<Call> calls;
  private final Patience patience;
  private final RandomGenerator chance;
  private final CountDownLatch noRepeats = new CountDownLatch(1);
  private volatile boolean abandoned;

  Requests(Messages messages, Supplier<Call> calls, Patience patience, RandomGenerator chance) {
    this.messages = messages;
    this.calls = calls;
    this.patience = patience;
    this.chance = chance;
  }

  /** Blocks for the answer. Throws on a permanent failure or when retries are exhausted. */
  <A extends Answer> A ask(Request<A> request) {
    return ask(request, () -> {});
  }

  /** Runs {@code condition} before each attempt; it throws to abort the request. */
  <A extends Answer> A ask(Request<A> request, Runnable condition) {
    try {
      return askPatiently(request, condition);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WeirException(ErrorCode.CLIENT_CLOSED, "the import was interrupted", e);
    }
  }

  /** Sends without retries, even after {@link #abandon}. */
  <A extends Answer> A askOnce(Request<A> request) {
    return AnswerWait.await(request.ask(messages, calls.get()));
  }

  void stopRepeating() {
    noRepeats.countDown();
  }

  /** Makes all further requests fail. Those in flight continue. */
  void abandon() {
    abandoned = true;
    stopRepeating();
  }

  private <A extends Answer> A askPatiently(Request<A> request, Runnable condition)
      throws InterruptedException {
    if (abandoned) {
      throw new WeirException(ErrorCode.CLIENT_CLOSED, "the import is at its end");
    }
    for (int failures = 1; ; failures++) {
      condition.run();
      try {
        return AnswerWait.await(request.ask(messages, calls.get()));
      } catch (WeirException failure) {
        Duration pause = patience.pause(failures, failure.retryAfter(), chance);
        if (!mayPass(failure.code())
            || failures >= patience.tries()
            || noRepeats.await(pause.toNanos(), TimeUnit.NANOSECONDS)) {
          throw failure;
        }
      }
    }
  }

  private static boolean mayPass(ErrorCode code) {
    return code.isRetryable()
        || code == ErrorCode.OVERLOADED
        || code == ErrorCode.TOO_MANY_REQUESTS
        || code == ErrorCode.DEADLINE_EXCEEDED;
  }
}
