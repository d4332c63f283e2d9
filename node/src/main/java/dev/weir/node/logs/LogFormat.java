package dev.weir.node.logs;

/** The format of log lines. */
public enum LogFormat {
  TEXT,
  JSON
}
