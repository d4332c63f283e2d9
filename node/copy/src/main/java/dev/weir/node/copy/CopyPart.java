package dev.weir.node.copy;

/** A node's part in one copy. Not thread-safe; methods block. */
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
