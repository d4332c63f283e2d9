package dev.weir.node.overrides;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** An in-memory override store that can be made to fail. */
public final class InMemoryOrders implements OrderTable {

  private Orders kept = Orders.NONE;
  private boolean dead;

  /** Switches failures on or off. */
  public synchronized void die(boolean now) {
    dead = now;
  }

  public synchronized Orders kept() {
    return kept;
  }

  @Override
  public synchronized CompletionStage<Orders> read() {
    return dead
        ? CompletableFuture.failedStage(new IllegalStateException("dead"))
        : CompletableFuture.completedStage(kept);
  }

  @Override
  public synchronized CompletionStage<?> write(Order order) {
    if (dead) {
      return CompletableFuture.failedStage(new IllegalStateException("dead"));
    }
    kept = kept.merge(Orders.of(List.of(order)));
    return CompletableFuture.completedStage(order);
  }
}
