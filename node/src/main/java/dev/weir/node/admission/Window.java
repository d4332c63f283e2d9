package dev.weir.node.admission;

/**
 * An adaptive limit on the requests in flight. The window grows while latency stays near its best,
 * because more requests then bring more answers. Further ones would only queue in the database.
 *
 * <p>If a smaller window does not lower the latency, the delay has another cause, such as a
 * compaction. That latency then counts as the best, and the window grows again. Thread-safe,
 * because gates can share one.
 */
final class Window {

  /** The queue in the database may always add this fraction of the best latency. */
  private static final double SLACK = 0.25;

  /**
   * One round in this many halves the window, to see whether the latency could be better. Slow
   * rounds do so more often.
   */
  static final int PROBE_ONE_IN = 16;

  /** The change in a round whose answers show that the size is far off. */
  static final int FAST_STEP = 4;

  private enum Phase {
    STEADY,
    /** The first round of a crowd that has returned, and may run other statements. */
    RESUMED,
    /** The best latency is new, and the size is far too small for it. */
    GROWING
  }

  private final int least;
  private final double maxGrowth;
  private final long minRoundNanos;
  private double size;
  private long bestNanos = Long.MAX_VALUE;
  private Round round = new Round();
  private int rounds;
  private Phase phase = Phase.STEADY;
  private long roundNanos;
  private long progressNanos;
  private long latestNanos;

  /** The median of the previous round, and the change that has followed it. */
  private long latencyNanos;

  /** The latency at twice the size, until a round has checked it; otherwise the largest long. */
  private long testedNanos;

  private double factor = 1;

  /** Returns a window that follows the shard within milliseconds. */
  static Window ofCrowds(int size, long testedNanos, long nowNanos) {
    return new Window(CrowdLimit.MIN_PERMITS, size, 2 * FAST_STEP, 0, testedNanos, nowNanos);
  }

  /** Returns a window that grows with care, because an overloaded database works in bursts. */
  static Window ofOverload(int size, long nowNanos) {
    return new Window(1, size, 1.5, Gate.CALM_NANOS, Long.MAX_VALUE, nowNanos);
  }

  private Window(
      int least, int size, double maxGrowth, long minRoundNanos, long testedNanos, long nowNanos) {
    this.minRoundNanos = minRoundNanos;
    this.maxGrowth = maxGrowth;
    this.least = least;
    this.size = Math.max(least, size);
    startRound(nowNanos);
    this.testedNanos = testedNanos;
  }

  synchronized int size() {
    return (int) size;
  }

  synchronized long latencyNanos() {
    return latencyNanos;
  }

  /** Whether more requests have so far caused no queue. */
  synchronized boolean isGrowing() {
    return phase == Phase.GROWING;
  }

  /** Whether the first requests under this window have met no queue. */
  synchronized boolean findsNoDelay() {
    return latencyNanos == 0 && round.count() >= Round.MIN_SAMPLES && round.isCalm();
  }

  /** Takes the window into use again, for a crowd that has returned. */
  synchronized void resume(long nowNanos) {
    size = least;
    phase = bestNanos == Long.MAX_VALUE ? Phase.STEADY : Phase.RESUMED;
    startRound(nowNanos);
  }

  /** Call this after a time without requests, which is no stall. */
  synchronized void restartStallTimer(long nowNanos) {
    progressNanos = nowNanos;
  }

  private void startRound(long nowNanos) {
    testedNanos = Long.MAX_VALUE;
    round = new Round();
    roundNanos = nowNanos;
    progressNanos = nowNanos;
  }

  /**
   * Learns from an answer. Only a request that was sent into a window at least half full tests its
   * size.
   *
   * @param toleratedNanos the delay that the window may cause in the database
   */
  synchronized void onAnswer(Sample sample, long toleratedNanos) {
    long now = sample.endNanos();
    progressNanos = now;
    latestNanos = sample.tookNanos();
    if (sample.sentNanos() - roundNanos < 0 || 2 * sample.position() < size()) {
      return;
    }
    round.add(sample);
    if (isRoundComplete(now - roundNanos)) {
      double most = round.hidesWaiters(now - roundNanos) ? 1 + SLACK / 8 : maxGrowth;
      factor = Math.min(most, nextFactor(toleratedNanos));
      size = Math.max(least, factor * size);
      latencyNanos = round.medianNanos();
      startRound(now);
    }
  }

  private boolean isRoundComplete(long lastedNanos) {
    // A size that is far off must not wait for a precise figure.
    boolean urgent = phase != Phase.STEADY || round.isLate();
    int needed =
        lastedNanos > Round.MAX_NANOS
            ? Math.max(Round.MIN_SAMPLES, urgent ? size() / 2 : size())
            : 2 * Math.max(Round.SAMPLES, size());
    return round.count() >= needed
        && lastedNanos >= minRoundNanos
        && (urgent || round.hasSeenSlowOnes(lastedNanos));
  }

  private double nextFactor(long toleratedNanos) {
    if (round.isLate()) {
      bestNanos = Long.MAX_VALUE;
      phase = Phase.STEADY;
      return 1.0 / FAST_STEP;
    }
    // After a pause of the database, a distant crowd starts at the smallest size for no reason.
    boolean untried = size() == least && (phase == Phase.RESUMED || bestNanos == Long.MAX_VALUE);
    // A gradually rising delay raises the concurrency too, and so passes the test for a queue.
    boolean refuted = !Round.isMuchLower(round.lowNanos(), testedNanos);
    if (refuted || (untried && round.isAtBaseline()) || isBestOutdated(toleratedNanos)) {
      bestNanos = round.highNanos();
      phase = Phase.GROWING;
      return FAST_STEP;
    }
    boolean withinTarget = round.medianNanos() <= targetNanos(toleratedNanos);
    if (phase == Phase.GROWING && withinTarget && 2 * round.highNanos() > bestNanos) {
      return 2 * factor;
    }
    phase = Phase.STEADY;
    return steadyFactor(toleratedNanos);
  }

  /** Whether the latency differs from the best one by far more than noise explains. */
  private boolean isBestOutdated(long toleratedNanos) {
    double farNanos = 2 * FAST_STEP * targetNanos(toleratedNanos);
    if (phase == Phase.RESUMED) {
      // The first answers alone can be quick by chance, so they need a wider margin.
      boolean sure = round.count() > least || 2 * round.lowNanos() < bestNanos;
      return round.lowNanos() > farNanos
          || (sure && Round.isMuchLower(round.highNanos(), bestNanos));
    }
    return Math.min(latencyNanos, round.lowNanos()) > farNanos
        && factor <= 1
        && !Round.isMuchLower(round.medianNanos(), latencyNanos);
  }

  private double steadyFactor(long toleratedNanos) {
    if (size() == least) {
      // This size causes no queue, so only here may the best latency rise. Growth waits for that.
      bestNanos = (long) Math.min(round.highNanos(), 2.0 * bestNanos);
      return Math.clamp(targetNanos(toleratedNanos) / round.highNanos(), 1, 1 + SLACK);
    }
    boolean improved = Round.isMuchLower(round.highNanos(), bestNanos);
    bestNanos = Math.min(round.highNanos(), bestNanos);
    if (improved || isProbeDue()) {
      return 0.5;
    }
    double target = targetNanos(toleratedNanos);
    boolean harmless =
        size() >= 2 * least && round.highNanos() - bestNanos < SLACK * (target - bestNanos);
    return harmless ? 2 : Math.clamp(target / round.lowNanos(), 0.5, 2);
  }

  /** Whether to try half the size. Rounds of growth do not count, as a probe would undo it. */
  private boolean isProbeDue() {
    return factor < 1 + SLACK / 2
        && ++rounds % (latencyNanos > Round.MAX_NANOS ? FAST_STEP : PROBE_ONE_IN) == 0;
  }

  private double targetNanos(long toleratedNanos) {
    return bestNanos + Math.max(toleratedNanos, SLACK * bestNanos);
  }

  /** Call this regularly while requests wait. Returns true if those in flight seem to hang. */
  synchronized boolean growIfStalled(long nowNanos) {
    long usualNanos = bestNanos == Long.MAX_VALUE ? latestNanos : Math.max(bestNanos, latestNanos);
    boolean stalled = nowNanos - progressNanos > 2 * Math.max(Sample.LONG_DELAY_NANOS, usualNanos);
    if (stalled) {
      progressNanos = nowNanos;
      testedNanos = Long.MAX_VALUE;
      size++;
    }
    return stalled;
  }
}
