package dev.weir.node.telemetry;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import dev.weir.node.requests.AnswerListener;
import dev.weir.node.requests.AnsweredRequest;
import java.util.Arrays;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the answers to clients. An answer costs two additions; only a sampled read allocates or
 * takes a lock. Thread-safe.
 */
public final class RequestCounters implements AnswerListener {

  /** The answers between two calls of {@link #drain}. */
  record Window(
      LatencyHistogram latency,
      long reads,
      long failed,
      long refused,
      CallerSampler.Window callers) {}

  private final LongAdder[] latency = new LongAdder[LatencyHistogram.BUCKETS];
  private final LongAdder reads = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final CallerSampler callers = new CallerSampler();

  public RequestCounters() {
    Arrays.setAll(latency, _ -> new LongAdder());
  }

  @Override
  public void answered(AnsweredRequest answered) {
    if (answered.fromNode()) {
      return;
    }
    long nanos = answered.nanos();
    latency[LatencyHistogram.bucket(nanos)].increment();
    WeirException failure = answered.failure();
    if (failure != null) {
      (failure.code() == ErrorCode.OVERLOADED ? refused : failed).increment();
    }
    if (answered.request().isRead()) {
      reads.increment();
      if (callers.wants(nanos)) {
        answered
            .request()
            .routingKey()
            .ifPresent(channel -> callers.add(channel, answered.caller()));
      }
    }
  }

  /** An answer that is counted meanwhile falls into this window or the next. */
  Window drain() {
    return new Window(
        new LatencyHistogram(Arrays.stream(latency).map(LongAdder::sumThenReset).toList()),
        reads.sumThenReset(),
        failed.sumThenReset(),
        refused.sumThenReset(),
        callers.drain());
  }
}
