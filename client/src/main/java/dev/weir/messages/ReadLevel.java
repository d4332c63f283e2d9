package dev.weir.messages;

/** The consistency level of a read. */
public enum ReadLevel {
  /** Reads one replica, which may be stale. */
  EVENTUAL,
  /** Read-your-writes and monotonic reads within a session. The default. */
  SESSION,
  /** Sees every acknowledged write, or fails. */
  STRONG
}
