package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.RequestOutcomes;

/** At most one request in ten fails while no fault is active (I23). */
final class ServiceCheck {

  private static final int LEAST_ASKED = 10;

  private final VerdictBuilder findings;

  ServiceCheck(VerdictBuilder findings) {
    this.findings = findings;
  }

  void check(RequestOutcomes some) {
    if (some.asked() >= LEAST_ASKED) {
      findings.judged(Invariant.NOT_SERVED, some.asked());
      if (some.failed() * 10 > some.asked()) {
        findings.violated(
            Invariant.NOT_SERVED,
            "%s: %d of %d requests failed, such as %s"
                .formatted(some.where(), some.failed(), some.asked(), some.example()));
      }
    }
  }
}
