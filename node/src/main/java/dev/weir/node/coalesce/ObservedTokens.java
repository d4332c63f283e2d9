package dev.weir.node.coalesce;

import dev.weir.messages.Call;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;

/**
 * The session tokens that this node has observed for one channel. A read that starts later comes
 * after all of them. Guarded by the stripe's lock.
 */
final class ObservedTokens {

  private final int region;

  private Tokens local = Tokens.NONE;

  /**
   * Tokens of remote regions. Only cross-region reads claim them, because such claims cost more.
   */
  private Tokens remote = Tokens.NONE;

  ObservedTokens(int region) {
    this.region = region;
  }

  void add(Token token) {
    if (token.region() == region) {
      local = VersionVectors.remember(local, token);
    } else {
      remote = VersionVectors.remember(remote, token);
    }
  }

  /** The claims of a flight that starts for this call. EVENTUAL reads claim nothing. */
  Tokens claims(Call call, boolean crossRegion) {
    return call.level() == ReadLevel.EVENTUAL ? Tokens.NONE : claims(call.tokens(), crossRegion);
  }

  /** The claims of a flight whose waiters bring {@code own}. Also records those tokens. */
  Tokens claims(Tokens own, boolean crossRegion) {
    Tokens claims = VersionVectors.claims(local, own);
    if (crossRegion) {
      claims = VersionVectors.claims(remote, claims);
    }
    own.listed().forEach(this::add);
    return own.more() ? new Tokens(claims.listed(), true) : claims;
  }
}
