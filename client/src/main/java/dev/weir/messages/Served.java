package dev.weir.messages;

/**
 * A response: an answer with its metadata.
 *
 * @param <A> the answer's type
 */
public interface Served<A extends Answer> {

  A answer();

  Receipt receipt();

  /** Creates a response for a single request. */
  static <A extends Answer> Served<A> of(A answer, Receipt receipt) {
    return new Alone<>(answer, receipt);
  }

  /** A response that is not shared with other requests. */
  record Alone<A extends Answer>(A answer, Receipt receipt) implements Served<A> {}
}
