package dev.weir.node.failover.bridge;

import java.util.List;
import java.util.Optional;

/**
 * The message that each node sends to its region once a second.
 *
 * @param hot the node's most-read channels; at most {@value RegionDigest#MAX_HOT}
 * @param endpoint empty if the node has none, is leaving, or is too old to list other regions
 */
record MemberReport(
    SenderStamp stamp,
    NodeReport node,
    List<HotChannelRate> hot,
    Optional<EndpointReport> endpoint) {

  MemberReport {
    hot = List.copyOf(hot);
  }
}
