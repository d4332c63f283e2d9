package dev.weir.node.coalesce;

import dev.weir.messages.Token;
import dev.weir.messages.Tokens;

/**
 * What is known to have happened before a read begins: a small version vector of one channel. Too
 * little knowledge costs a query, never a promise, so where there is no room the oldest is
 * forgotten; never what a reader brought. Pure functions.
 */
final class Fence {

  private Fence() {}

  /** What was witnessed, and this. */
  static Tokens remember(Tokens witnessed, Token token) {
    Tokens next = witnessed.and(token);
    if (!next.more()) {
      return next;
    }
    // By order of arrival: a token from a clock that is ahead would never be the oldest by date.
    return new Tokens(witnessed.listed().subList(1, Tokens.MAX), false).and(token);
  }

  /** What a read that begins now comes after: what its reader brings, and what was witnessed. */
  static Tokens claims(Tokens witnessed, Tokens brought) {
    Tokens claims = new Tokens(brought.listed(), false);
    for (Token token : witnessed.listed()) {
      Tokens next = claims.and(token);
      if (!next.more()) {
        claims = next;
      }
    }
    return claims;
  }
}
