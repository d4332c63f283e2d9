package dev.weir.chaos.bench.report;

import java.util.List;

/**
 * A row of the benchmark page: Weir's figure divided by an alternative's.
 *
 * @param id the ratio's key in a saved report
 */
record Headline(String id, String label, boolean higherIsBetter) {

  static final List<Headline> BYSTANDER =
      List.of(
          rate("page_throughput_direct", "The crowd reads one page: its own throughput"),
          rate("cursors_throughput_direct", "It reads different pages: the same"),
          rate("writers_throughput_direct", "It inserts: the same"),
          rate("counter_throughput_direct", "It adds to one counter: the same"),
          rate("bulk_throughput_direct", "128 Java driver callers insert, alone: the same"),
          cost("tier_tier_p99_endpoint", "Three proxies against one node: bystander's p99"),
          cost("job_reads_endpoint_p99_direct", "A job reads: bystander's p99"),
          rate("job_reads_throughput_direct", "The job's throughput"),
          cost("job_reads_tier_p99_direct", "The same job through three proxies: bystander's p99"),
          rate("job_reads_tier_throughput_direct", "The job's throughput"),
          cost("job_writes_endpoint_p99_direct", "A job inserts: bystander's p99"),
          rate("job_writes_throughput_direct", "The job's throughput"),
          cost("job_writes_tier_p99_direct", "The same job through three proxies: bystander's p99"),
          rate("job_writes_tier_throughput_direct", "The job's throughput"));

  static final List<Headline> CQL =
      List.of(
          rate("hot_throughput", "1,000 readers of one page: throughput"),
          cost("unshared_p50", "Reads that never overlap: median latency"),
          cost("writes_p99", "500 writes a second: p99"),
          rate(
              "ring_aware",
              "Three database nodes: reads per CPU second, against a token-aware driver"),
          cost(
              "proxy_cost_8",
              "Eight connections that decode nothing: CPU time per read, against HAProxy"),
          cost("cql_proxy_cost_8", "The same, against DataStax's cql-proxy"),
          rate("cql_proxy_hot", "1,000 such readers of one page: throughput, against cql-proxy"));

  static final List<Headline> CLIENT =
      List.of(
          rate(
              "P1_50",
              "1,000 readers of one page in 50 clients: throughput, against a direct driver"),
          rate("single_flight_50", "The same, against single flight"),
          rate("single_flight", "The same in one client, against single flight"),
          rate("spread", "Many small channels: operations per CPU second, against a direct driver"),
          cost("P9", "500 appends a second: p99, against a direct driver"),
          cost("P5_equal", "Answers of 8 KiB: the server's CPU time, against gRPC"));

  static final List<Headline> COPY =
      List.of(
          rate("rows_total", "Backfill: rows per CPU second of tool and databases, against DSBulk"),
          cost(
              "frozen_p99", "The target database freezes: the application's p99, against no copy"));

  private static Headline rate(String id, String label) {
    return new Headline(id, label, true);
  }

  private static Headline cost(String id, String label) {
    return new Headline(id, label, false);
  }

  /** Names a win or a loss only if the whole confidence interval shows it. */
  String verdict(double low, double high) {
    if (low <= 1 && high >= 1) {
      return "unclear";
    }
    boolean higher = low > 1;
    return higher == higherIsBetter ? "win" : "**loss**";
  }
}
