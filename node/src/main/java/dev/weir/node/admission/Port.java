package dev.weir.node.admission;

/** Where a request has entered the node. */
public enum Port {
  NATIVE(16),

  /**
   * A driver does not send a refused request again, so more of its requests may wait. The endpoint
   * bounds their bytes, and those of their answers.
   */
  CQL(1);

  /** What a request counts against {@code limits.in-flight}, in sixteenths. */
  final int weight;

  Port(int weight) {
    this.weight = weight;
  }
}
