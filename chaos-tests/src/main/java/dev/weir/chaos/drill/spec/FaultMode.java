package dev.weir.chaos.drill.spec;

import java.util.Locale;

/** The kind of fault that a drill injects. */
public enum FaultMode {
  /** Evacuates the region in steps, without a fault. */
  PRACTICE("evacuates, in steps; harms nothing", "", true),
  /** Restarts nodes gracefully, one at a time. */
  GRACEFUL("stops in order, one node after the other, and starts each again", "stop", false),
  /** Kills processes (SIGKILL). */
  KILL("kills (SIGKILL)", "kill", true),
  /** Drops all packets in both directions. */
  PARTITION("lets nothing pass, in either direction", "cut", false),
  /** Drops all packets from the scope to the other regions. */
  ONE_WAY("lets nothing pass in one direction", "cut", false),
  /** Lets processes run for a tenth of the time. */
  GRAY_SLOW("lets it run for a tenth of the time", "slow", true),
  /** Freezes processes (SIGSTOP). Their connections stay open. */
  PAUSE("freezes (SIGSTOP)", "pause", true),
  /** Fails some database statements, too few to cause a failover. */
  FLAKY("has it answer some statements with errors", "spoil", false),
  /** Kills the database (SIGKILL) and leaves its nodes running. */
  DATABASE_ONLY("kills the database (SIGKILL), not the nodes before it", "kill", true),
  /** Adds load, without a fault. */
  SURGE("asks for more than usual; harms nothing", "", false);

  private final String meaning;
  private final String hook;
  private final boolean takesAway;

  FaultMode(String meaning, String hook, boolean takesAway) {
    this.meaning = meaning;
    this.hook = hook;
    this.takesAway = takesAway;
  }

  /** Describes the fault. */
  public String meaning() {
    return meaning;
  }

  /**
   * Returns the name of the hook that injects this fault, such as {@code kill}; empty if none is
   * needed.
   */
  public String hook() {
    return hook;
  }

  /** Whether the fault affects a process or a network and needs healing. */
  public boolean isHarm() {
    return !hook.isEmpty();
  }

  /** Whether a region may miss writes during the fault. */
  public boolean takesAway() {
    return takesAway;
  }

  /** Returns the name in a drill file, such as {@code gray-slow}. */
  public String word() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }
}
