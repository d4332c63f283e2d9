package dev.weir.node.cql.rules;

/** What the endpoint does with identical reads. */
public enum Share {
  OFF,
  MEASURE,
  ON
}
