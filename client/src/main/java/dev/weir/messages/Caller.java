package dev.weir.messages;

import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * The caller of a request: whether it still waits, on which thread it wants the answer, and which
 * trace it belongs to.
 */
@FunctionalInterface
public interface Caller {

  /** A caller that waits until its deadline. */
  Caller STAYS = () -> false;

  /** No preference: runs on the completing thread. */
  Executor ANY_THREAD = Runnable::run;

  /**
   * Whether the caller has disconnected or cancelled. Must be fast, non-blocking and thread-safe.
   */
  boolean isGone();

  /**
   * The preferred thread for completion; only a hint. Coalesced reads with the same answer and
   * thread are completed in one batch.
   */
  default Executor thread() {
    return ANY_THREAD;
  }

  /** The span that causes the request; empty unless its trace is sampled. */
  default Optional<TraceContext> trace() {
    return Optional.empty();
  }
}
