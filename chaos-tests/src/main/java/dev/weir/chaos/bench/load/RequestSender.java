package dev.weir.chaos.bench.load;

import java.util.concurrent.CompletionStage;

/** Sends the requests of a load. */
@FunctionalInterface
public interface RequestSender {

  /**
   * Sends one request without blocking.
   *
   * @param number how many requests this load has sent before
   */
  CompletionStage<?> send(long number);
}
