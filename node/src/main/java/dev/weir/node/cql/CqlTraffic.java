package dev.weir.node.cql;

import java.util.List;

/**
 * The endpoint's counts since its start, for computing rates.
 *
 * @param sharing false if {@code joined} is only an estimate, and every read reaches the database
 * @param requests all frames from drivers
 * @param failed requests that found no database
 * @param refused requests and connections that were shed because of load
 * @param partitions all tracked partitions
 */
public record CqlTraffic(
    boolean sharing,
    long requests,
    long reads,
    long joined,
    long failed,
    long refused,
    List<CqlReport.Partition> partitions) {}
