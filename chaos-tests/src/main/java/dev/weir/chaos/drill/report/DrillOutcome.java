package dev.weir.chaos.drill.report;

/** How a drill ended. */
public enum DrillOutcome {
  /** All objectives were met. */
  PASS(0, "it took place, and all that was asked was met"),
  /** An objective was missed. */
  DEVIATED(1, "it took place, and something that was asked was missed"),
  /** A stop condition or an operator stopped the drill. */
  ABORTED(3, "it was broken off, by a stop condition or by somebody"),
  /**
   * The drill proves nothing: traffic was too low, the cluster was unhealthy, or the fault was not
   * observed.
   */
  INCONCLUSIVE(4, "it proves nothing: too little traffic, no calm before, or no fault seen");

  private final int status;
  private final String meaning;

  DrillOutcome(int status, String meaning) {
    this.status = status;
    this.meaning = meaning;
  }

  /** Returns the process exit status. */
  public int status() {
    return status;
  }

  public String meaning() {
    return meaning;
  }
}
