package dev.weir.node.failover.decision;

/** Where a node runs {@code LOCAL_SERIAL}. The names are stored. */
public enum LwtRegion {
  HOME,
  REFUGE,
  NOWHERE
}
