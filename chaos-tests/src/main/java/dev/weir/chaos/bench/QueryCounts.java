package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.InvalidMeasurementException;
import dev.weir.chaos.cluster.NodeMetrics;
import java.util.stream.Stream;

/**
 * A node's read counters since its start.
 *
 * @param reads reads received from clients
 * @param queries read statements sent; most pages take two, for the index and a bucket
 */
record QueryCounts(double reads, double queries) {

  /**
   * Reads the counters from a node's metrics.
   *
   * @throws InvalidMeasurementException if the node did not answer
   */
  static QueryCounts of(NodeMetrics metrics) {
    if (metrics.epoch() == 0) {
      throw new InvalidMeasurementException("the node did not return its metrics");
    }
    return new QueryCounts(
        metrics.value("weir_reads_total{at=\"clients\"}"),
        Stream.of("index_read", "bucket_read", "row_read", "confirming_read")
            .mapToDouble(event -> metrics.value("weir_store_events_total{event=\"" + event + "\"}"))
            .sum());
  }

  /**
   * Returns the statements per read since an earlier snapshot.
   *
   * @throws InvalidMeasurementException if there was no read
   */
  double queriesPerReadSince(QueryCounts before) {
    if (reads <= before.reads) {
      throw new InvalidMeasurementException("the node counted no read");
    }
    return (queries - before.queries) / (reads - before.reads);
  }
}
