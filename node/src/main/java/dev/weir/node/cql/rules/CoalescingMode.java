package dev.weir.node.cql.rules;

/** What the endpoint does with identical reads. */
public enum CoalescingMode {
  OFF,
  MEASURE,
  ON
}
