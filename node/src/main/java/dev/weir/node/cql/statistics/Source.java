package dev.weir.node.cql.statistics;

/** Where a request's answer has come from. */
public enum Source {
  OWN_QUERY,
  /** Its own query, but with coalescing on it would have needed none. */
  MEASURED,
  /** Another read's query, which started after it arrived. */
  SHARED,
  /** A query that started before it arrived, under {@code max-age}. */
  REUSED
}
