package dev.weir.messages;

import java.util.Optional;

/**
 * The metadata of an answer.
 *
 * @param token the session token; a read that starts after it is at least as new as this answer
 * @param degraded present if the guarantees are weaker than requested
 * @param explanation present if the call requested it
 */
public record Receipt(
    Optional<Token> token, Optional<Degraded> degraded, Optional<Explanation> explanation) {

  /** No metadata. */
  public static final Receipt NONE =
      new Receipt(Optional.empty(), Optional.empty(), Optional.empty());

  /** Creates a receipt with only a session token. */
  public static Receipt of(Token token) {
    return new Receipt(Optional.of(token), Optional.empty(), Optional.empty());
  }

  /** Returns a copy with an explanation. */
  public Receipt with(Explanation some) {
    return new Receipt(token, degraded, Optional.of(some));
  }
}
