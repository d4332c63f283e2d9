package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.CrossRegionCounts;
import dev.weir.chaos.evidence.LimitUsage;
import dev.weir.chaos.evidence.QueryUsage;
import dev.weir.chaos.evidence.ReadCounts;
import dev.weir.chaos.evidence.RemoteAnswerCounts;
import dev.weir.chaos.evidence.RetryCounts;
import dev.weir.chaos.evidence.TableAgreement;
import java.time.Duration;

/**
 * Checks counters against their bounds: limits (I11), amplification (I17) and table agreement
 * (I18).
 */
final class BoundsCheck {

  private static final Duration AGREED_WITHIN = Duration.ofSeconds(5);

  /** Minimum readers per query when all read one page at the same time. */
  private static final int LEAST_SHARED = 2;

  /**
   * Above 100, because a flight whose readers have seen a remote region may need a second query.
   */
  private static final int MOST_READS_PERCENT = 125;

  private final int leastSamples;
  private final VerdictBuilder findings;

  BoundsCheck(CheckerSettings settings, VerdictBuilder findings) {
    this.leastSamples = settings.leastSamples();
    this.findings = findings;
  }

  void check(LimitUsage usage) {
    findings.judged(Invariant.MAXIMUM);
    if (usage.highest() > usage.configured()) {
      findings.violated(
          Invariant.MAXIMUM,
          "%s of %s: %d, at most %d"
              .formatted(usage.name(), usage.where(), usage.highest(), usage.configured()));
    }
  }

  void check(QueryUsage some) {
    ReadCounts reads = some.reads();
    if (reads.flights() >= leastSamples) {
      findings.judged(Invariant.EXTRA_READS, reads.flights());
      if (reads.database() * 100 > reads.flights() * MOST_READS_PERCENT) {
        findings.violated(
            Invariant.EXTRA_READS,
            "%s: %d reads of the database for %d flights"
                .formatted(some.where(), reads.database(), reads.flights()));
      }
    }
    if (some.alike() && reads.asked() >= leastSamples) {
      findings.judged(Invariant.STORM_NOT_SHARED, reads.asked());
      if (reads.database() * LEAST_SHARED > reads.asked()) {
        findings.violated(
            Invariant.STORM_NOT_SHARED,
            "%s: %d reads of the database for %d readers of one page"
                .formatted(some.where(), reads.database(), reads.asked()));
      }
    }
  }

  /** Retries beyond the initial credit may be 10 % of the first tries. */
  void check(RetryCounts some) {
    findings.judged(Invariant.AMPLIFICATION);
    if ((some.retries() - some.credit()) * 10 > some.firstTries()) {
      findings.violated(
          Invariant.AMPLIFICATION,
          "%s: %d retries of %d first tries, and %d on credit"
              .formatted(some.where(), some.retries(), some.firstTries(), some.credit()));
    }
  }

  void check(CrossRegionCounts crossRegionCounts) {
    findings.judged(Invariant.AMPLIFICATION, crossRegionCounts.requests());
    if (crossRegionCounts.unbound() > 0) {
      findings.violated(
          Invariant.AMPLIFICATION,
          "%s: of %d requests of other regions %d may be sent on to yet another one"
              .formatted(
                  crossRegionCounts.where(),
                  crossRegionCounts.requests(),
                  crossRegionCounts.unbound()));
    }
  }

  /** Allows 10 % of remote answers, because nodes probe whether the remote region has recovered. */
  void check(RemoteAnswerCounts some) {
    if (some.answers() >= leastSamples) {
      findings.judged(Invariant.AMPLIFICATION, some.answers());
      if (some.away() * 10 > some.answers()) {
        findings.violated(
            Invariant.AMPLIFICATION,
            "%s: %d of %d answers came from another region, which was as slow"
                .formatted(some.where(), some.away(), some.answers()));
      }
    }
  }

  void check(TableAgreement agreement) {
    long within = agreement.viewNanos() + AGREED_WITHIN.toNanos();
    if (agreement.agreedNanos().isEmpty() && agreement.untilNanos() < within) {
      return;
    }
    findings.judged(Invariant.SAME_TABLE);
    if (agreement.agreedNanos().isEmpty() || agreement.agreedNanos().getAsLong() > within) {
      findings.violated(
          Invariant.SAME_TABLE,
          "%s: %s after the last view"
              .formatted(
                  agreement.region(),
                  agreement.agreedNanos().isEmpty()
                      ? "never agreed, %d ms".formatted(millis(agreement.untilNanos(), agreement))
                      : "agreed %d ms"
                          .formatted(millis(agreement.agreedNanos().getAsLong(), agreement))));
    }
  }

  private static long millis(long nanos, TableAgreement agreement) {
    return (nanos - agreement.viewNanos()) / 1_000_000;
  }
}
