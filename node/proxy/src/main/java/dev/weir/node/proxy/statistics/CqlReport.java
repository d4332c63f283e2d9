package dev.weir.node.proxy.statistics;

import java.util.List;
import java.util.Map;

/**
 * The reads of one node's CQL endpoint since its start, and the queries that coalescing has saved.
 *
 * @param coalescing the value of {@code cql.share}; with {@code off}, only {@code reads} is counted
 * @param coalescable the reads that were allowed to coalesce
 * @param joined the reads that needed no query of their own; an estimate with {@code measure}
 * @param partitions the most-read partitions first
 */
public record CqlReport(
    String coalescing,
    long seconds,
    long reads,
    long coalescable,
    long joined,
    List<Partition> partitions) {
  /**
   * A partition's coalescable reads. In {@link CqlTraffic}, also its writes and statements.
   *
   * @param key the partition key, or the statement's fingerprint if the key is not among its
   *     variables
   * @param coalescedByRule whether an operator's rule coalesced its latest joined read, although
   *     {@code cql.share} is not {@code on}
   * @param statements the calls of its busiest statements, by their ids
   */
  public record Partition(
      String table,
      String key,
      long reads,
      long joined,
      boolean coalescedByRule,
      List<Caller> callers,
      long writes,
      Map<String, Long> statements) {}

  /** A driver's IP address, with its application's name if it sent one. */
  public record Caller(String name, long reads) {}
}
