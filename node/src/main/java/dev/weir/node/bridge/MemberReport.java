package dev.weir.node.bridge;

import java.util.List;

/**
 * The message that each node sends to its region once a second.
 *
 * @param hot the node's most-read channels; at most {@value RegionDigest#MAX_HOT}
 */
record MemberReport(SenderStamp stamp, NodeReport node, List<HotChannelRate> hot) {

  MemberReport {
    hot = List.copyOf(hot);
  }
}
