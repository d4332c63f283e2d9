package dev.weir.chaos.sim.cql;

import java.util.Locale;

/** The invariants that every run of the CQL simulation checks. */
enum Check {
  /** Each request gets exactly one answer, unless the endpoint withholds it by design. */
  ONE_ANSWER,
  /**
   * A success comes from a run of the request's own statement, on its own row and keyspace. No
   * valid statement is called invalid.
   */
  OWN_ANSWER,
  /** A statement runs under its driver's login, also if it is coalesced or forwarded. */
  OWN_LOGIN,
  /** A write that is reported as not run never runs. */
  NOT_RUN,
  /** An increment runs at most once. Another write runs again only with its first timestamp. */
  AT_MOST_ONCE,
  /**
   * A write keeps the timestamp that its driver has set, also in a batch. An increment need not.
   */
  OWN_TIMESTAMP,

  /** A read sees every write that was acknowledged before the read was sent. */
  FRESH_READ,
  /** After an outage, a local quorum's read sees that outage's writes, or has the fallback mark. */
  OUTAGE_SEEN,
  /** A local quorum's write that ran only in the other region is journaled before its answer. */
  JOURNALED,
  /** After the last driver has left, no node holds a permit or a buffer. */
  NO_LEAK,
  /** After the faults, all statements of all drivers succeed again. */
  RECOVERY;

  String label() {
    return "cql-" + name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
