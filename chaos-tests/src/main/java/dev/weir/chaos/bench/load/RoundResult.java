package dev.weir.chaos.bench.load;

/**
 * The result of one round.
 *
 * @param answers successful requests
 * @param firstError the first failure; empty if there was none
 * @param nanos time until the last request ended
 * @param offeredPerSecond the offered rate; 0 for a closed-loop load
 */
public record RoundResult(
    long answers,
    long errors,
    String firstError,
    long nanos,
    double offeredPerSecond,
    LatencyHistogram latencies,
    CpuTime cpu) {

  private static final double SECOND = 1e9;
  private static final double REACHED = 0.95;

  /** Returns the answers per second. */
  public double perSecond() {
    return answers * SECOND / nanos;
  }

  /** Returns the answers per CPU second of client, nodes and database. */
  public double perCpuSecond() {
    return answers * SECOND / Math.max(1, cpu.total());
  }

  public double microsPerAnswer(long cpuNanos) {
    return cpuNanos / 1_000.0 / Math.max(1, answers);
  }

  /** Whether throughput reached 95 % of the offered rate. */
  public boolean isReached() {
    return perSecond() >= REACHED * offeredPerSecond;
  }

  RoundResult with(CpuTime used) {
    return new RoundResult(answers, errors, firstError, nanos, offeredPerSecond, latencies, used);
  }
}
