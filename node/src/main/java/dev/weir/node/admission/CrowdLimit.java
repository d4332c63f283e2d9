package dev.weir.node.admission;

import org.jspecify.annotations.Nullable;

/**
 * The concurrency limit for the hot partitions ({@link Crowds}) of one {@link Gate}, whose lock
 * guards it. Each event returns the next state.
 *
 * <pre>
 *   Open ── answers are delayed ─► Testing ── latency follows concurrency ─► Limiting
 *    ▲ ◄────────── it does not ───────┘                                         │
 *    └──────────────────────── no request has waited for a second ◄─────────────┘
 * </pre>
 */
sealed interface CrowdLimit {

  /** Enough to keep three replicas busy, and to outlast one lost request. */
  int MIN_PERMITS = 4;

  /** The number of the crowds' requests that may be in flight. */
  int permits();

  /** The time that a request is expected to take in the database. */
  long expectedNanos();

  /**
   * Learns from the answer to a crowd's request.
   *
   * @param running the crowds' requests in flight
   */
  CrowdLimit onAnswer(Sample sample, int running, long toleratedNanos);

  /** No request waits. */
  final class Open implements CrowdLimit {

    /** The latency that a test has found to have another cause; 0 if none has. */
    private final long acceptedNanos;

    private final long coolDownNanos;
    private final long sinceNanos;
    private Round round = new Round();

    /** The first round of the requests in flight, and its end. */
    private @Nullable Round head;

    private long headNanos;
    private Round previous = round;

    Open() {
      this(0, 0, 0);
    }

    private Open(long acceptedNanos, long coolDownNanos, long sinceNanos) {
      this.acceptedNanos = acceptedNanos;
      this.coolDownNanos = coolDownNanos;
      this.sinceNanos = sinceNanos;
    }

    /** A failed test is repeated, each time after twice the cool-down. */
    private Open accepting(long latencyNanos, long nowNanos) {
      long rest = 2 * Math.max(coolDownNanos, Window.PROBE_ONE_IN * latencyNanos);
      return new Open(latencyNanos, Math.min(rest, Baseline.MEMORY.toNanos()), nowNanos);
    }

    /**
     * Whether the answers to one burst keep coming, each round later. That shows a queue without
     * any baseline. After a pause, or from a slow replica, the latency jumps instead.
     */
    private boolean isDrainingSlowly(Round ended, Sample last) {
      if (head == null || last.sentNanos() - headNanos >= 0 || ended.isFarSlowerThan(previous)) {
        head = ended;
        headNanos = last.endNanos();
      }
      previous = ended;
      return ended.isFarSlowerThan(head);
    }

    @Override
    public int permits() {
      return Integer.MAX_VALUE;
    }

    @Override
    public long expectedNanos() {
      return acceptedNanos;
    }

    @Override
    public CrowdLimit onAnswer(Sample sample, int running, long toleratedNanos) {
      long now = sample.endNanos();
      round.add(sample);
      if (!round.isComplete(now)) {
        return this;
      }
      Round ended = round;
      round = new Round();
      if (isDrainingSlowly(ended, sample) && running > ended.concurrency() / 2) {
        return new Limiting(now);
      }
      if (!ended.isDelayed()
          || running <= MIN_PERMITS
          || ended.medianNanos() < toleratedNanos
          || (ended.medianNanos() < 2 * acceptedNanos && now - sinceNanos < coolDownNanos)) {
        return this;
      }
      if (running > 2 * ended.concurrency()) {
        // The crowd has doubled by itself, so the test only has to stop its growth.
        return new Testing(this, ended, new Round(), running, now);
      }
      int half = Math.max(MIN_PERMITS, Math.max(running, ended.concurrency()) / 2);
      // Halving makes a request wait for up to one more latency, which must not cause a timeout.
      return Round.isMuchLower(2 * ended.medianNanos(), sample.timeoutNanos())
          ? new Testing(this, ended, new Round(), half, now)
          : this;
    }
  }

  /** Compares a delayed round with one at half or twice its concurrency. */
  record Testing(Open before, Round first, Round second, int permits, long sinceNanos)
      implements CrowdLimit {

    @Override
    public long expectedNanos() {
      return first.medianNanos();
    }

    @Override
    public CrowdLimit onAnswer(Sample sample, int running, long toleratedNanos) {
      long now = sample.endNanos();
      boolean halved = permits <= first.concurrency();
      if (halved
          ? sample.sentNanos() - sinceNanos >= 0
          : sample.position() >= 2 * first.concurrency()) {
        second.add(sample);
      }
      if (!second.isComplete(now)
          || (halved && (second.count() < permits || !second.hasSeenSlowOnes(now - sinceNanos)))) {
        return this;
      }
      Round fewer = halved ? second : first;
      Round more = halved ? first : second;
      if (Round.isMuchLower(fewer.upperQuartileNanos(), more.medianNanos())) {
        long testedNanos = halved ? Long.MAX_VALUE : more.medianNanos();
        return new Limiting(Window.ofCrowds(fewer.concurrency(), testedNanos, now));
      }
      // A shared processor slows the first requests of a burst too, so only halving refutes.
      return halved ? before.accepting(more.medianNanos(), now) : before;
    }

    /** A test ends after several latencies, because a frozen database node may hold it up. */
    boolean isStalled(long nowNanos) {
      return nowNanos - sinceNanos > 4 * (expectedNanos() + Sample.LONG_DELAY_NANOS);
    }
  }

  /** The crowds have been shown to queue in the database. */
  record Limiting(Window window) implements CrowdLimit {

    Limiting(long nowNanos) {
      this(Window.ofCrowds(MIN_PERMITS, Long.MAX_VALUE, nowNanos));
    }

    @Override
    public int permits() {
      return window.size();
    }

    @Override
    public long expectedNanos() {
      return window.latencyNanos();
    }

    @Override
    public CrowdLimit onAnswer(Sample sample, int running, long toleratedNanos) {
      window.onAnswer(sample, toleratedNanos);
      return this;
    }
  }
}
