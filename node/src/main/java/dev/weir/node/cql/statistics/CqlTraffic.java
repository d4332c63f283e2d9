package dev.weir.node.cql.statistics;

import java.util.List;

/**
 * The endpoint's counts since its start, for computing rates.
 *
 * @param measuring whether {@code joined} is only an estimate, except for {@code savedByRules}
 * @param refused connections that were shed because of load
 * @param partitions the most-read ones, with their reads since the previous sample
 */
public record CqlTraffic(
    boolean measuring,
    long reads,
    long joined,
    long savedByRules,
    long refused,
    List<CqlReport.Partition> partitions) {}
