package dev.weir.node.copy;

/**
 * What a node does for one table copy: it works on its own region's copy, or reports its writes to
 * another region's. Not thread-safe; methods block.
 */
sealed interface CopyPart permits CopyRun, RemoteCopyWatch {

  /**
   * Reads the copy's state tables, records any state change that is due, and sends a heartbeat.
   *
   * @param serving whether the node's CQL endpoint may already have accepted writes
   * @return false if the copy is over
   */
  boolean poll(boolean serving);

  /** Leaves a copy that is over. */
  void abandon();

  /** Leaves a copy that goes on, after the node's CQL endpoint has stopped. */
  void leave();
}
