package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.CoalescedReads;

/**
 * Reads that may share a query do so (I22). How many fit into one is a matter of limits, so only a
 * reader who never shares anything is wrong; a few reads prove nothing.
 */
final class SharingCheck {

  private static final int LEAST_READS = 20;

  private final VerdictBuilder findings;

  SharingCheck(VerdictBuilder findings) {
    this.findings = findings;
  }

  void check(CoalescedReads some) {
    if (some.reads() >= LEAST_READS) {
      findings.judged(Invariant.NOT_SHARED, some.reads());
      if (some.shared() == 0) {
        findings.violated(
            Invariant.NOT_SHARED,
            "%s: none of %d reads that asked the same at the same time"
                .formatted(some.where(), some.reads()));
      }
    }
  }
}
