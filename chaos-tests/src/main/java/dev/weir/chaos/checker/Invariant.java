package dev.weir.chaos.checker;

/**
 * The invariants that are checked after a run, with the numbers that reports use. I16, that no
 * unauthorised request succeeds, is tested on real connections in the node's tests.
 */
public enum Invariant {
  LOST_WRITE("I1", "what was acknowledged is not there"),
  RESURRECTED("I2", "what was deleted is there again"),
  STRONG_ORDER("I3", "strong reads and writes of a message fit into no order"),
  READ_YOUR_WRITES("I4", "a session does not read what it wrote"),
  MONOTONIC_READS("I5", "a session reads what is older than what it read"),
  WHOLE_PAGE("I6", "a page lacks, misplaces or disorders messages"),
  OWN_VALUE("I7", "a message says what its writer never wrote"),
  EFFECT_OF_ONE("I8", "a repeated request has a second effect"),
  HANDED_OVER("I9", "a session reads what is older than what it was handed"),
  EPOCHS("I10", "an epoch goes back, or leads where a newer one was seen"),
  MAXIMUM("I11", "there is more than the configured maximum"),
  RECOVERED("I12", "it is not well by itself after the last fault"),
  ONE_OUTCOME("I13", "a request has no outcome by its deadline, or more than one"),
  HONEST_OUTCOME("I14", "what was reported failed is there"),
  STORM("I15", "a storm on one channel hurts others"),
  STORM_SLOWS("I15", "a storm on one channel slows others down"),
  STORM_NOT_SHARED("I17", "reads of one page at the same time do not share a query"),
  EXTRA_READS("I17", "the database reads more than there are flights"),
  AMPLIFICATION("I17", "too much is tried again, or sent on"),
  SAME_TABLE("I18", "members do not agree on the range table"),
  UNTOUCHED("I19", "a fault hurts channels that it does not touch"),
  NOTICED("I19", "a call fails though only one node was harmed"),
  STALE_STRONG("I20", "a strong read lacks what was acknowledged before it"),
  UNDECLARED("I20", "a degraded answer lacks what it does not own up to"),
  DATED_AHEAD("I21", "a message is dated ahead of the time"),
  NOT_SHARED("I22", "reads that may share a query do not"),
  NOT_SERVED("I23", "requests fail though they could be served"),
  NEEDLESS("I20", "an answer is degraded though no region was disturbed");

  private final String number;
  private final String meaning;

  Invariant(String number, String meaning) {
    this.number = number;
    this.meaning = meaning;
  }

  public String number() {
    return number;
  }

  public String meaning() {
    return meaning;
  }
}
