package dev.weir.messages;

/** The consistency level of a read. */
public enum ReadLevel {
  /** Reads one replica, which may be stale. */
  EVENTUAL,
  /** Reads a local quorum, with read-your-writes and monotonic reads in a session. The default. */
  SESSION,
  /** Sees every acknowledged write, or fails. */
  STRONG
}
