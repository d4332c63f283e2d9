package dev.weir.node.foundation.auth;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.PrivateKey;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.databind.json.JsonMapper;

/** Issues access tokens, for operators without their own token service. */
public final class TokenIssuer {

  private static final Base64.Encoder ENCODER = Base64.getUrlEncoder().withoutPadding();
  private static final JsonMapper JSON = JsonMapper.builder().build();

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
    Map<String, Object> claims = new LinkedHashMap<>();
    claims.put("jti", id);
    claims.put("sub", subject);
    claims.put("aud", audience);
    claims.put("nbf", fromSeconds);
    claims.put("exp", untilSeconds);
    claims.put("roles", permissions.roles().stream().sorted().map(Role::word).toList());
    claims.put("channels", List.of(permissions.channels().toString().split(",")));
    String text = encoded(Map.of("alg", algorithm.word())) + "." + encoded(claims);
    try {
      byte[] signature = algorithm.sign(key, text.getBytes(StandardCharsets.US_ASCII));
      return text + "." + ENCODER.encodeToString(signature);
    } catch (GeneralSecurityException e) {
      throw new WeirException(ErrorCode.INTERNAL, "the issuer's key cannot sign", e);
    }
  }

  private static String encoded(Map<String, Object> object) {
    return ENCODER.encodeToString(JSON.writeValueAsBytes(object));
  }
}
