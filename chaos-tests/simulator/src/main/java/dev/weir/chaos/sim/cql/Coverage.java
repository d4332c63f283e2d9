package dev.weir.chaos.sim.cql;

/**
 * The code paths that a sweep over many seeds must reach, because a check on a path without
 * requests proves nothing.
 */
public enum Coverage {
  /** A read got the rows of another read's query. */
  COALESCED,
  /** An increment ran in a batch. */
  BATCHED_INCREMENT,

  /** Another write ran in a batch. */
  BATCHED_WRITE,

  /** A statement reached the database through the region's other node. */
  FORWARDED,
  /** A statement ran in the other region. */
  FAILED_OVER,
  /** A statement ran on a quorum of each region. */
  RAISED,
  /** The other region confirmed a read of a row that awaits its repair. */
  CONFIRMED,
  /** An idempotent write ran twice. */
  REPEATED,
  /** Admission control refused a statement. */
  SHED,
  /** A write was reported as not run. */
  NOT_RUN,
  /** An increment ran, and its driver got an error. */
  UNKNOWN_OUTCOME,
  /** An increment ran, and the endpoint closed its connection without an answer. */
  WITHHELD
}
