package dev.weir.node.cql.discovery;

/** The drivers that need special treatment when a node leaves. */
public enum DriverKind {
  /** Builds its token map only once, and never removes the node of its control connection. */
  NODE_JS,
  /** Closes a removed node's connections at once, and repeats their running writes elsewhere. */
  PYTHON,
  OTHER;

  /** Recognises a driver, or a fork of it, by the DRIVER_NAME of its STARTUP. */
  public static DriverKind of(String name) {
    if (name.contains("Node.js Driver")) {
      return NODE_JS;
    }
    return name.contains("Python Driver") ? PYTHON : OTHER;
  }
}
