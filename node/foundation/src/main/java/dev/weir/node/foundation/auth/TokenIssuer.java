package dev.weir.node.foundation.auth;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.security.PrivateKey;
import java.util.List;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.NumericDate;
import org.jose4j.lang.JoseException;

/** Issues access tokens, for operators without their own token service. */
public final class TokenIssuer {

  private final PrivateKey key;
  private final SignatureAlgorithm algorithm;

  /**
   * Creates an issuer. The nodes must have the matching public key.
   *
   * @throws WeirException INVALID_ARGUMENT if the key type is unsupported
   */
  public TokenIssuer(PrivateKey key) {
    this.key = key;
    this.algorithm =
        SignatureAlgorithm.of(key)
            .orElseThrow(
                () -> WeirException.invalid("the issuer's key is neither Ed25519 nor P-256"));
  }

  /**
   * Issues a signed token.
   *
   * @param id unique id, used for revocation
   * @param subject the client's identity
   * @param audience the nodes' {@code auth.audience}
   * @param fromSeconds start of validity, in Unix seconds
   * @param untilSeconds end of validity, in Unix seconds
   */
  public String issue(
      String id,
      String subject,
      String audience,
      Permissions permissions,
      long fromSeconds,
      long untilSeconds) {
    JwtClaims claims = new JwtClaims();
    claims.setJwtId(id);
    claims.setSubject(subject);
    claims.setAudience(audience);
    claims.setNotBefore(NumericDate.fromSeconds(fromSeconds));
    claims.setExpirationTime(NumericDate.fromSeconds(untilSeconds));
    claims.setStringListClaim(
        "roles", permissions.roles().stream().sorted().map(Role::word).toList());
    claims.setStringListClaim("channels", List.of(permissions.channels().toString().split(",")));
    JsonWebSignature token = new JsonWebSignature();
    token.setAlgorithmHeaderValue(algorithm.word());
    token.setPayload(claims.toJson());
    token.setKey(key);
    try {
      return token.getCompactSerialization();
    } catch (JoseException e) {
      throw new WeirException(ErrorCode.INTERNAL, "the issuer's key cannot sign", e);
    }
  }
}
