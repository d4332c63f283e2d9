package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.PageExpectation;

/** A channel's only writer finds all that was kept (I1), and nothing that was deleted (I2). */
final class InventoryCheck {

  private final VerdictBuilder findings;

  InventoryCheck(VerdictBuilder findings) {
    this.findings = findings;
  }

  void check(PageExpectation page) {
    findings.judged(Invariant.LOST_WRITE, page.kept().size());
    findings.judged(Invariant.RESURRECTED, page.deleted().size());
    for (long message : page.kept()) {
      if (!page.found().contains(message)) {
        findings.violated(
            Invariant.LOST_WRITE, "message %d on %s".formatted(message, page.where()));
      }
    }
    for (long message : page.deleted()) {
      if (page.found().contains(message)) {
        findings.violated(
            Invariant.RESURRECTED, "message %d on %s".formatted(message, page.where()));
      }
    }
  }
}
