package dev.weir.node.store.format;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the format's row for many callers, one read at a time, because all channels need that one
 * partition. Thread-safe.
 */
final class SharedRowReads {

  private final Supplier<CompletionStage<FormatRow>> read;

  /** Guarded by this, as is {@code running}. */
  private @Nullable CompletableFuture<FormatRow> waiting;

  private boolean running;

  SharedRowReads(Supplier<CompletionStage<FormatRow>> read) {
    this.read = read;
  }

  /** Returns the result of a read that starts after this call. */
  CompletionStage<FormatRow> next() {
    CompletableFuture<FormatRow> next;
    synchronized (this) {
      if (waiting == null) {
        waiting = new CompletableFuture<>();
      }
      next = waiting;
    }
    startIfIdle();
    return next;
  }

  private void startIfIdle() {
    CompletableFuture<FormatRow> callers;
    synchronized (this) {
      callers = waiting;
      if (running || callers == null) {
        return;
      }
      waiting = null;
      running = true;
    }
    var _ =
        CompletableFuture.completedFuture(read)
            .thenCompose(Supplier::get)
            .whenComplete((row, failure) -> {
              synchronized (this) {
                running = false;
              }
              startIfIdle();
              if (failure == null) {
                callers.complete(row);
              } else {
                callers.completeExceptionally(failure);
              }
            });
  }
}
