package dev.weir.node.foundation.requests;

import dev.weir.messages.TraceContext;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import java.time.Duration;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the latest slow and failed requests, and logs the slow ones to {@code dev.weir.slow}.
 *
 * <p>A fast success costs three comparisons. A rule's refusals are left out, because the rule
 * counts them. An outage makes every request slow, so each {@link #INTERVAL} admits only a few; the
 * others are counted. Failures have their own allowance, because a flood of refusals would hide the
 * slow requests that cause it. Thread-safe.
 */
public final class SlowRequests implements AnswerListener {

  public static final ConfigSection KEYS = new ConfigSection("Slow requests");

  public static final ConfigKey<Duration> THRESHOLD =
      KEYS.duration("log.slow-request", "200ms", "0s", "1h")
          .help(
              "A request that takes this long on a node is logged and shown in the console, at"
                  + " most 10 a second. In practice, 1h turns the log off. Raise it if normal"
                  + " requests fill the log.");

  /** How often to call {@link #tick}. */
  public static final Duration INTERVAL = Duration.ofSeconds(1);

  /** The length of {@link #recent}. */
  public static final int MAX_RECENT = 50;

  /** The most slow requests taken in an interval, and the most failed ones. */
  static final int MAX_PER_INTERVAL = 10;

  private static final Logger log = LoggerFactory.getLogger("dev.weir.slow");

  private final long thresholdNanos;
  private final InstantSource wall;
  private final AtomicInteger slowAllowance = new AtomicInteger(MAX_PER_INTERVAL);
  private final AtomicInteger failedAllowance = new AtomicInteger(MAX_PER_INTERVAL);
  private final LongAdder leftOut = new LongAdder();

  /** Newest first. Guarded by this. */
  private final Deque<SlowRequest> recent = new ArrayDeque<>();

  public SlowRequests(Duration threshold, InstantSource wall) {
    this.thresholdNanos = threshold.toNanos();
    this.wall = wall;
  }

  @Override
  public void answered(AnsweredRequest answered) {
    if (answered.isRefusedByRule()) {
      return;
    }
    if (answered.nanos() < thresholdNanos) {
      if (answered.failure() != null && take(failedAllowance)) {
        keep(describe(answered));
      }
    } else if (take(slowAllowance)) {
      SlowRequest slow = describe(answered);
      keep(slow);
      log.info("{}", line(slow));
    } else {
      leftOut.increment();
    }
  }

  /** Renews the allowances, and logs how many slow requests were left out. */
  public void tick() {
    long omitted = leftOut.sumThenReset();
    if (omitted > 0) {
      log.info(
          "slow requests left out: {}; the limit is {} lines a second", omitted, MAX_PER_INTERVAL);
    }
    slowAllowance.set(MAX_PER_INTERVAL);
    failedAllowance.set(MAX_PER_INTERVAL);
  }

  /** The latest {@value #MAX_RECENT} requests, newest first. */
  public synchronized List<SlowRequest> recent() {
    return List.copyOf(recent);
  }

  /** A spent allowance is only read, so that event loops do not contend for it. */
  private static boolean take(AtomicInteger allowance) {
    return allowance.get() > 0 && allowance.getAndDecrement() > 0;
  }

  private synchronized void keep(SlowRequest request) {
    recent.addFirst(request);
    if (recent.size() > MAX_RECENT) {
      recent.removeLast();
    }
  }

  private SlowRequest describe(AnsweredRequest answered) {
    WeirException failure = answered.failure();
    return new SlowRequest(
        wall.millis(),
        answered.operation(),
        answered.channel(),
        answered.summary(),
        answered.statementId(),
        answered.caller().label(),
        TimeUnit.NANOSECONDS.toMicros(answered.nanos()),
        answered.outcome(),
        failure == null ? "" : String.valueOf(failure.getMessage()),
        answered.progress().trace().map(TraceContext::traceId).orElse(""),
        new RequestTimes(answered).describe());
  }

  private static String line(SlowRequest slow) {
    StringBuilder line = new StringBuilder("slow request: operation=").append(slow.operation());
    slow.channel().ifPresent(channel -> line.append(" channel=").append(channel.value()));
    slow.statement().ifPresent(text -> line.append(" statement=").append(quoted(text)));
    slow.statementId().ifPresent(id -> line.append(" statement_id=").append(id));
    line.append(" took=").append(quoted(RequestTimes.millis(slow.micros() * 1_000)));
    line.append(" outcome=").append(slow.outcome());
    if (!slow.traceId().isEmpty()) {
      line.append(" trace_id=").append(slow.traceId());
    }
    line.append(" caller=").append(quoted(slow.caller()));
    line.append(" where=").append(quoted(slow.explanation()));
    if (!slow.error().isEmpty()) {
      line.append(" error=").append(quoted(slow.error()));
    }
    return line.toString();
  }

  /** Keeps a caller's text from posing as further fields. */
  private static String quoted(String text) {
    return '"' + text.replace("\\", "\\\\").replace("\"", "\\\"") + '"';
  }
}
