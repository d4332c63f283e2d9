package dev.weir.chaos.drill.injectors;

import dev.weir.chaos.evidence.Evidence;

/** Injects, verifies and heals a drill's fault. */
public interface Hands extends AutoCloseable {

  /** Injects the fault. It ends by itself after the drill's expiry, or when this process exits. */
  Evidence inject();

  /** Checks whether the fault is in effect. */
  Evidence check();

  /** Removes the fault. Idempotent. */
  Evidence heal();

  /** Restarts the nodes of the other regions. */
  Evidence cold();

  /** Heals any remaining fault. */
  @Override
  void close();
}
