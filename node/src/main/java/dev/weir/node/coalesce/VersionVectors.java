package dev.weir.node.coalesce;

import dev.weir.messages.Token;
import dev.weir.messages.Tokens;

/**
 * Pure functions on one channel's session tokens, which form a small version vector. A missing
 * token costs a query but never consistency, so a full vector drops its oldest token. A reader's
 * own tokens are never dropped.
 */
final class VersionVectors {

  private VersionVectors() {}

  /** Adds a token, evicting the oldest if the vector is full. */
  static Tokens remember(Tokens observed, Token token) {
    Tokens next = observed.and(token);
    if (!next.more()) {
      return next;
    }
    // Evict by arrival: a token from a clock that is ahead would never be the oldest by time.
    return new Tokens(observed.listed().subList(1, Tokens.MAX), false).and(token);
  }

  /** The reader's tokens plus as many observed tokens as fit. */
  static Tokens claims(Tokens observed, Tokens brought) {
    Tokens claims = new Tokens(brought.listed(), false);
    for (Token token : observed.listed()) {
      Tokens next = claims.and(token);
      if (!next.more()) {
        claims = next;
      }
    }
    return claims;
  }
}
