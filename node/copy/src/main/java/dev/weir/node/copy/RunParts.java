package dev.weir.node.copy;

import dev.weir.node.copy.state.CopyRecord;
import dev.weir.node.copy.state.CopyTables;
import dev.weir.node.copy.state.RangeSet;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** What the threads of one {@link CopyRun} share. The methods block. */
record RunParts(
    CopyHost host,
    CopyTables tables,
    CopyMetrics metrics,
    UUID copy,
    UUID incarnation,
    Lease lease,
    Copiers copiers,
    KeyRanges keys,
    MissedKeys missed) {

  Roster roster() {
    return new Roster(tables.participants().read(copy));
  }

  /** Like {@link Lease#guard}, but also cancels the work once the source answers with masks. */
  Runnable guard(Predicate<CopyRecord> wanted) {
    return lease.guard(record -> wanted.test(record) && !copiers.readsMasks());
  }

  CopyRecord update(UnaryOperator<CopyRecord> change) {
    return tables.control().update(copy, change);
  }

  CopyRecord recordGap(String reason) {
    return recordGap(reason, Optional.empty());
  }

  /** Records that the target may lack unknown writes in these ranges; in all if none are given. */
  CopyRecord recordGap(String reason, Optional<RangeSet> ranges) {
    String text = Problems.shortened(reason);
    return update(record -> record.withProof(proof -> proof.withGap(text, ranges, host.millis())));
  }
}
