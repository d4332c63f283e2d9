package dev.weir.node.copy;

/**
 * What a node does for one copy: it works on its own region's copy, or reports its writes to
 * another region's. Not thread-safe; methods block.
 */
sealed interface CopyPart permits CopyRun, RemoteCopyWatch {

  /**
   * Reads the shared state, records what follows from it, and sends a heartbeat.
   *
   * @param serving whether the endpoint may have taken writes
   * @return false if the copy is over
   */
  boolean poll(boolean serving);

  /** Leaves a copy that is over. */
  void abandon();

  /** Leaves a copy that goes on, after the endpoint has stopped. */
  void leave();
}
