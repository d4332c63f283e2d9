package dev.weir.node.foundation.requests;

/** Is notified of each request that the pipeline or the CQL endpoint has answered or failed. */
@FunctionalInterface
public interface AnswerListener {

  /**
   * Runs on the connection's event loop before the response is written, so several threads call it
   * at once. Must be fast, and must not keep {@code answered}.
   */
  void answered(AnsweredRequest answered);
}
