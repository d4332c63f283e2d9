package dev.weir.node.admin;

import java.util.List;

/**
 * What a node has answered in about the last ten seconds, to clients and to other nodes.
 *
 * @param millis the length of that time
 * @param requests answers of any outcome
 * @param errors refusals, by the name of their code
 * @param p99Micros the 99th percentile of all answers' durations, rounded up to a histogram bucket;
 *     0 without requests
 */
public record TrafficView(long millis, long requests, List<Errors> errors, long p99Micros) {

  /** How often requests were refused with one code. */
  public record Errors(String code, long count) {}

  public TrafficView {
    errors = List.copyOf(errors);
  }

  /** Refusals of any code. */
  public long errorCount() {
    return errors.stream().mapToLong(Errors::count).sum();
  }

  /** The mean rate of answers. */
  public double perSecond() {
    return requests * 1_000.0 / Math.max(1, millis);
  }
}
