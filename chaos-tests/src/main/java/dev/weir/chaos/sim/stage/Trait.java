package dev.weir.chaos.sim.stage;

/** What is special about some runs, beside their faults. */
public enum Trait {
  /** Replicas answer in 0.1 to 0.3 ms, and packets within a region take some 0.03 ms. */
  FAST_DATABASE,
  /** The clock of one writer is 5 to 59 s ahead in the whole run. */
  CLOCK_AHEAD,
  /** Sessions come back that have lived through hundreds of starts of nodes. */
  OLD_SESSIONS,
  /** Processes start by the thousand, ask for one thing each, and end. */
  SHORT_LIVED,
  /** People page forward through a channel that others follow. */
  PAGERS,
  /** Messages of many weeks are imported and deleted, many at once. */
  BULK,
  /** Replicas drop tombstones once they are old and everybody has them. */
  PURGES,
  /** Messages are stored behind greater ids in a channel that a program follows. */
  LATE_APPENDS,
  /** Imports claim the same channels side by side. */
  RIVAL_IMPORTS
}
