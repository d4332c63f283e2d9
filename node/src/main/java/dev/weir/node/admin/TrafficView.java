package dev.weir.node.admin;

import java.util.List;

/**
 * The requests from clients and nodes that a node answered in about the last ten seconds.
 *
 * @param millis the length of the window
 * @param requests all answers, including errors
 * @param errors counts by error code
 * @param p99Micros the 99th percentile of latency, interpolated in its histogram bucket; 0 without
 *     requests
 */
public record TrafficView(long millis, long requests, List<Errors> errors, long p99Micros) {

  /** The count of one error code. */
  public record Errors(String code, long count) {}

  public TrafficView {
    errors = List.copyOf(errors);
  }

  /** Returns the total of all errors. */
  public long errorCount() {
    return errors.stream().mapToLong(Errors::count).sum();
  }

  /** Returns the mean request rate. */
  public double perSecond() {
    return requests * 1_000.0 / Math.max(1, millis);
  }
}
