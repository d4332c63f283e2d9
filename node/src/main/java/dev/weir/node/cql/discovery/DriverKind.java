package dev.weir.node.cql.discovery;

import java.util.Locale;

/** The drivers that need special treatment. */
public enum DriverKind {
  /** Builds its token map only once, and never removes the node of its control connection. */
  NODE_JS,
  /** Closes a removed node's connections at once, and repeats their running writes elsewhere. */
  PYTHON,
  JAVA,
  /** Another Weir node, whose connection carries the hops of many drivers. */
  PEER,
  OTHER;

  /** Whether it repeats the same requests after SERVER_ERROR as after a lost connection. */
  public boolean takesServerErrorAsLoss() {
    return this != OTHER;
  }

  /** Recognises a driver, or a fork of it, by the DRIVER_NAME of its STARTUP. */
  public static DriverKind of(String name) {
    if (name.contains("Node.js Driver")) {
      return NODE_JS;
    }
    if (name.toLowerCase(Locale.ROOT).contains("java driver")) {
      return JAVA;
    }
    return name.contains("Python Driver") ? PYTHON : OTHER;
  }
}
