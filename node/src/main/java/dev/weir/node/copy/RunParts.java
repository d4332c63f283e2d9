package dev.weir.node.copy;

import dev.weir.node.copy.state.CopyTables;
import java.util.UUID;

/** What the threads of one {@link CopyRun} share. */
record RunParts(
    CopyHost host,
    CopyTables tables,
    CopyMetrics metrics,
    UUID copy,
    UUID incarnation,
    Lease lease,
    Copiers copiers,
    MissedKeys missed) {

  /** Reads the participants. Blocks. */
  Roster roster() {
    return new Roster(tables.participants().read(copy));
  }
}
