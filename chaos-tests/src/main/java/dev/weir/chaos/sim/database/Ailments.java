package dev.weir.chaos.sim.database;

import java.util.random.RandomGenerator;

/** Injected error rates of a region's database coordinators. All start at zero. */
public final class Ailments {

  /** The probability of one kind of error, and a count of its occurrences. */
  public static final class Trouble {

    private final RandomGenerator random;
    private double share;
    private long met;

    Trouble(RandomGenerator random) {
      this.random = random;
    }

    /** Sets the fraction of statements that fail, 0 to 1. */
    public void meets(double ofAll) {
      share = ofAll;
    }

    public long met() {
      return met;
    }

    boolean strikes() {
      boolean strikes = share > 0 && random.nextDouble() < share;
      met += strikes ? 1 : 0;
      return strikes;
    }
  }

  /** The statement is rejected for overload. */
  public final Trouble overloaded;

  /** The statement is rejected for lack of live replicas. */
  public final Trouble unavailable;

  public final Trouble readTimeout;

  /** The write times out. It is applied nowhere, on one replica, or later. */
  public final Trouble writeTimeout;

  /** The statement runs, but its answer is dropped. */
  public final Trouble answerLost;

  Ailments(RandomGenerator random) {
    overloaded = new Trouble(random);
    unavailable = new Trouble(random);
    readTimeout = new Trouble(random);
    writeTimeout = new Trouble(random);
    answerLost = new Trouble(random);
  }
}
