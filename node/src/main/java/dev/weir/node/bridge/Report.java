package dev.weir.node.bridge;

import java.util.List;

/**
 * The message that each node sends to its region once a second.
 *
 * @param hot the node's most-read channels; at most {@value Digest#MAX_HOT}
 */
record Report(Stamp stamp, NodeReport node, List<HotRate> hot) {

  Report {
    hot = List.copyOf(hot);
  }
}
