package dev.weir.node.logging;

/** The format of log lines. */
public enum LogFormat {
  TEXT,
  JSON
}
