package dev.weir.node.server.operations.telemetry;

import dev.weir.messages.WeirException;
import dev.weir.node.foundation.metrics.LatencyHistogram;
import dev.weir.node.foundation.requests.AnswerListener;
import dev.weir.node.foundation.requests.AnsweredRequest;
import dev.weir.node.foundation.requests.NativeRequest;
import java.util.concurrent.atomic.LongAdder;

/**
 * Counts the answers to clients and CQL drivers. An answer costs two additions; only a sampled read
 * allocates or takes a lock. Thread-safe.
 */
public final class RequestCounters implements AnswerListener {

  /** The answers between two calls of {@link #drain}. */
  record Window(
      LatencyHistogram latency,
      long reads,
      long writes,
      long failed,
      long rejected,
      long refused,
      long refusedByRules,
      CallerSampler.Window callers) {}

  private final LatencyHistogram.Recorder latency = new LatencyHistogram.Recorder();
  private final LongAdder reads = new LongAdder();
  private final LongAdder writes = new LongAdder();
  private final LongAdder failed = new LongAdder();
  private final LongAdder rejected = new LongAdder();
  private final LongAdder refused = new LongAdder();
  private final LongAdder refusedByRules = new LongAdder();
  private final CallerSampler callers = new CallerSampler();

  @Override
  public void answered(AnsweredRequest answered) {
    if (answered.fromNode()) {
      return;
    }
    long nanos = answered.nanos();
    latency.add(nanos);
    WeirException failure = answered.failure();
    if (answered.isRefusedByRule()) {
      refusedByRules.increment();
    } else if (failure != null) {
      count(FailureKind.of(failure.code()));
    }
    if (answered.isWrite()) {
      writes.increment();
    } else if (answered instanceof NativeRequest own && own.request().isRead()) {
      // CqlRates counts the CQL reads, together with their saving.

      reads.increment();
      if (callers.wants(nanos)) {
        answered.channel().ifPresent(channel -> callers.add(channel, answered.caller()));
      }
    }
  }

  private void count(FailureKind kind) {
    switch (kind) {
      case FAULT -> failed.increment();
      case MISTAKE -> rejected.increment();
      case OVERLOAD -> refused.increment();
      case ROUTINE -> {}
    }
  }

  /** An answer that is counted meanwhile falls into this window or the next. */
  Window drain() {
    long mistakes = rejected.sumThenReset();
    return new Window(
        latency.drain(),
        reads.sumThenReset(),
        writes.sumThenReset(),
        failed.sumThenReset() + mistakes,
        mistakes,
        refused.sumThenReset(),
        refusedByRules.sumThenReset(),
        callers.drain());
  }
}
