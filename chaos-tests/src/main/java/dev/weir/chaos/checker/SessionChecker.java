package dev.weir.chaos.checker;

import dev.weir.chaos.history.RecordedHistory;
import java.time.Duration;

/** Checks only the session guarantees of a history. */
public final class SessionChecker {

  private final CheckerSettings settings;

  private SessionChecker(CheckerSettings settings) {
    this.settings = settings;
  }

  /**
   * A checker of what several regions did: it knows no time after which everybody reads everything.
   */
  public static SessionChecker ofSeveralRegions() {
    return new SessionChecker(CheckerSettings.ofSeveralRegions());
  }

  /**
   * A checker of what one region did.
   *
   * @param oldestFlight no read is answered by a query that began so long before it
   */
  public SessionChecker(Duration oldestFlight) {
    this(CheckerSettings.ofOneRegion(oldestFlight));
  }

  /** Checks everything; blocks, for some seconds per million operations. */
  public Verdict check(RecordedHistory history) {
    VerdictBuilder findings = new VerdictBuilder();
    ChannelHistory.indexes(history)
        .forEach((channel, indexes) ->
            new SessionGuaranteesCheck(
                    ChannelHistory.of(channel, history, indexes), settings, findings)
                .run());
    return findings.verdict();
  }
}
