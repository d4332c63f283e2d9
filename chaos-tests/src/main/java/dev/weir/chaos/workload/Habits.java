package dev.weir.chaos.workload;

import java.time.Duration;

/**
 * How the sessions of a load behave. Fractions range from 0 to 1.
 *
 * @param switches the fraction of operations before which a session moves to a random client
 * @param handsAbroad whether a session may adopt the token of a session with another home
 * @param strong the fraction of STRONG reads
 * @param eventual the fraction of EVENTUAL reads
 * @param everyRegion the fraction of EVERY_REGION writes
 * @param thinks the pause after each answer
 */
public record Habits(
    double switches,
    boolean handsAbroad,
    double strong,
    double eventual,
    double everyRegion,
    Duration thinks,
    Quirks quirks,
    Taste taste) {

  /** Sessions that switch clients often and have no think time. */
  public static final Habits WANDERING = new Habits(0.1, true, 0, 0, 0, Duration.ZERO);

  public Habits {
    Shares.require("switches", switches);
    Shares.require("strong and eventual reads", strong + eventual);
    Shares.require("strong reads", strong);
    Shares.require("eventual reads", eventual);
    Shares.require("writes for every region", everyRegion);
    if (thinks.isNegative()) {
      throw new IllegalArgumentException("a session cannot wait for " + thinks);
    }
  }

  /** Uses the default operation mix. */
  public Habits(
      double switches,
      boolean handsAbroad,
      double strong,
      double eventual,
      double everyRegion,
      Duration thinks,
      Quirks quirks) {
    this(switches, handsAbroad, strong, eventual, everyRegion, thinks, quirks, Taste.USUAL);
  }

  /** Uses the default operation mix and no rare behaviour. */
  public Habits(
      double switches,
      boolean handsAbroad,
      double strong,
      double eventual,
      double everyRegion,
      Duration thinks) {
    this(switches, handsAbroad, strong, eventual, everyRegion, thinks, Quirks.NONE);
  }

  /** Returns a copy with this fraction of repeated writes. */
  public Habits repeating(double share) {
    return with(
        new Quirks(share, quirks.revisits(), quirks.glances(), quirks.follows(), quirks.returns()));
  }

  /** Returns a copy with this fraction of {@code since} and {@code around} reads. */
  public Habits returning(double share) {
    return with(
        new Quirks(quirks.repeats(), quirks.revisits(), quirks.glances(), quirks.follows(), share));
  }

  private Habits with(Quirks others) {
    return new Habits(switches, handsAbroad, strong, eventual, everyRegion, thinks, others, taste);
  }

  /** Sessions that stay with their client and pause after each answer. */
  public static Habits settled(Duration thinks) {
    return new Habits(0, true, 0, 0, 0, thinks);
  }
}
