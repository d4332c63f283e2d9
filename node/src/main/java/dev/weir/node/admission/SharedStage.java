package dev.weir.node.admission;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** A stage of the request pipeline that serves both ports. Thread-safe, and does not block. */
public interface SharedStage {

  /**
   * Answers the request, refuses it, or passes it on.
   *
   * @param rest runs the later stages; any thread may call it
   */
  <T> CompletionStage<T> run(Work<T> work, Supplier<CompletionStage<T>> rest);
}
