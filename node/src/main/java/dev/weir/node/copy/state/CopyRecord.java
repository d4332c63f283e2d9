package dev.weir.node.copy.state;

import java.util.Optional;
import java.util.UUID;
import java.util.function.UnaryOperator;

/**
 * A region's latest copy.
 *
 * @param readPercent the share of the reads that the operator has turned to the target
 * @param repairer the incarnation that repairs the missed keys
 */
public record CopyRecord(
    UUID id, Plan plan, State state, Proof proof, int readPercent, Optional<UUID> repairer) {

  /** What the operator has asked for. */
  public enum State {
    PLANNED,
    RUNNING,
    PAUSED,
    STOPPED
  }

  /** Returns a copy that has not started. */
  public static CopyRecord planned(UUID id, Plan plan, long nowMillis) {
    return new CopyRecord(id, plan, State.PLANNED, Proof.starting(nowMillis), 0, Optional.empty());
  }

  /** Whether nodes mirror their writes. */
  public boolean active() {
    return state == State.RUNNING || state == State.PAUSED;
  }

  public CopyRecord in(State next) {
    int percent = next == State.STOPPED ? 0 : readPercent;
    return new CopyRecord(id, plan, next, proof, percent, repairer);
  }

  public CopyRecord withProof(UnaryOperator<Proof> change) {
    return new CopyRecord(id, plan, state, change.apply(proof), readPercent, repairer);
  }

  public CopyRecord turned(int percent) {
    return new CopyRecord(id, plan, state, proof, percent, repairer);
  }

  /** Replaces the repairer, unless another node has replaced {@code gone} first. */
  public CopyRecord repairedBy(UUID successor, Optional<UUID> gone) {
    return repairer.equals(gone)
        ? new CopyRecord(id, plan, state, proof, readPercent, Optional.of(successor))
        : this;
  }
}
