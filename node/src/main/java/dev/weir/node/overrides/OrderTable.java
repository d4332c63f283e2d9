package dev.weir.node.overrides;

import java.util.concurrent.CompletionStage;

/** Durable storage for overrides. Does not block. */
public interface OrderTable {

  /** Reads all overrides from a local quorum. */
  CompletionStage<Orders> read();

  /** Stores an override, unless its region has a later one. */
  CompletionStage<?> write(Order order);
}
