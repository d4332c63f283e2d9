package dev.weir.node.proxy.statistics;

import java.util.List;

/**
 * The endpoint's counts since its start, for computing rates.
 *
 * @param measuring whether {@code joined} is only an estimate, except for {@code savedByRules}
 * @param joined the reads that another read's query answered
 * @param savedByRules those of them that an operator's rule coalesced although {@code cql.share} is
 *     not {@code on}
 * @param refused connections that were shed because of load
 * @param partitions those with the most reads or writes, with their counts since the previous
 *     sample
 */
public record CqlTraffic(
    boolean measuring,
    long reads,
    long joined,
    long savedByRules,
    long refused,
    List<CqlReport.Partition> partitions) {}
