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

  /** Returns a stage that runs this one, and then {@code next}. */
  default SharedStage then(SharedStage next) {
    SharedStage first = this;
    return new SharedStage() {
      @Override
      public <T> CompletionStage<T> run(Work<T> work, Supplier<CompletionStage<T>> rest) {
        return first.run(work, () -> next.run(work, rest));
      }
    };
  }
}
