package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.IdTimestampDrift;

/** While clocks are exact, no message is dated ahead of the time (I21). */
final class DatesCheck {

  private static final long MOST_AHEAD_MILLIS = 10;

  private final VerdictBuilder findings;

  DatesCheck(VerdictBuilder findings) {
    this.findings = findings;
  }

  void check(IdTimestampDrift some) {
    findings.judged(Invariant.DATED_AHEAD, some.names());
    if (some.mostAheadMillis() > MOST_AHEAD_MILLIS) {
      findings.violated(
          Invariant.DATED_AHEAD,
          "%s dated one of %d messages %d ms ahead, %d at most"
              .formatted(some.where(), some.names(), some.mostAheadMillis(), MOST_AHEAD_MILLIS));
    }
  }
}
