package dev.weir.node.logs;

/** The lowest severity that is logged. */
public enum LogLevel {
  ERROR,
  WARN,
  INFO,
  DEBUG
}
