package dev.weir.node.foundation.auth;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.security.PublicKey;
import java.util.Collections;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import org.jose4j.jwa.AlgorithmConstraints;
import org.jose4j.jwa.AlgorithmConstraints.ConstraintType;
import org.jose4j.jws.JsonWebSignature;
import org.jose4j.jwt.JwtClaims;
import org.jose4j.jwt.consumer.InvalidJwtException;
import org.jose4j.jwx.HeaderParameterNames;
import org.jose4j.lang.JoseException;

/**
 * A signed JSON Web Token (RFC 7519, compact form) with a client's identity and permissions. jose4j
 * parses and verifies it. Its messages quote the token, so none of them is passed on.
 *
 * @param id unique id, used for revocation; empty if absent
 * @param subject the client's identity; empty if absent
 * @param fromSeconds start of validity, in Unix seconds
 * @param untilSeconds end of validity, in Unix seconds
 */
record AccessToken(
    String id, String subject, Permissions permissions, long fromSeconds, long untilSeconds) {

  private static final int MAX_CHARS = 3 << 10;

  /** jose4j would skip other characters, and so give one token many spellings. */
  private static final Pattern COMPACT_FORM = Pattern.compile("([\\w-]+={0,2}\\.){2}[\\w-]*={0,2}");

  /**
   * Parses a token. The signature is verified before any claim is read.
   *
   * @throws WeirException UNAUTHENTICATED, with the reason
   */
  static AccessToken read(String text, List<PublicKey> keys, String audience) {
    JwtClaims claims = verifiedClaims(text, keys);
    if (!textsOf(claims, "aud").contains(audience)) {
      throw refused("is not issued for '%s' (aud)".formatted(audience));
    }
    return new AccessToken(
        textOf(claims, "jti"),
        textOf(claims, "sub"),
        new Permissions(roles(claims), channels(claims)),
        claims.getClaimsMap().containsKey("nbf") ? secondsOf(claims, "nbf") : 0,
        secondsOf(claims, "exp"));
  }

  private static JwtClaims verifiedClaims(String text, List<PublicKey> keys) {
    if (text.length() > MAX_CHARS || !COMPACT_FORM.matcher(text).matches()) {
      throw refused("is not a JSON Web Token");
    }
    JsonWebSignature token = new JsonWebSignature();
    try {
      token.setCompactSerialization(text);
    } catch (JoseException | RuntimeException _) {
      throw refused("is not a JSON Web Token");
    }
    if (token.getObjectHeader(HeaderParameterNames.CRITICAL) != null) {
      throw refused("has unsupported critical extensions (crit)");
    }
    if (keys.stream().noneMatch(key -> isSigned(token, key))) {
      throw refused("is not signed by a known issuer (auth.keys)");
    }
    try {
      // The library remembers the verification with the latest key.
      return JwtClaims.parse(token.getPayload());
    } catch (JoseException | InvalidJwtException _) {
      throw refused("is not a JSON Web Token");
    }
  }

  private static boolean isSigned(JsonWebSignature token, PublicKey key) {
    String algorithm = SignatureAlgorithm.of(key).orElseThrow().word();
    token.setAlgorithmConstraints(new AlgorithmConstraints(ConstraintType.PERMIT, algorithm));
    token.setKey(key);
    try {
      return token.verifySignature();
    } catch (JoseException | RuntimeException _) {
      // The library casts the header's values without a check.
      return false;
    }
  }

  private static Set<Role> roles(JwtClaims claims) {
    // Unknown roles belong to other versions or services and are ignored.
    Set<Role> roles = EnumSet.noneOf(Role.class);
    textsOf(claims, "roles").forEach(word -> Role.of(word).ifPresent(roles::add));
    return roles;
  }

  private static ChannelScope channels(JwtClaims claims) {
    try {
      return ChannelScope.parse(String.join(",", textsOf(claims, "channels")));
    } catch (IllegalArgumentException e) {
      throw refused("has invalid channels: " + e.getMessage());
    }
  }

  private static long secondsOf(JwtClaims claims, String name) {
    if (claims.getClaimValue(name) instanceof Long seconds) {
      return seconds;
    }
    throw refused("has no %s in whole seconds since 1970".formatted(name));
  }

  private static String textOf(JwtClaims claims, String name) {
    return textsOf(claims, name).stream().findFirst().orElse("");
  }

  /** Reads a claim that is either a string or an array of strings. */
  private static List<String> textsOf(JwtClaims claims, String name) {
    Object value = claims.getClaimValue(name);
    List<?> all =
        switch (value) {
          case null ->
              claims.getClaimsMap().containsKey(name) ? Collections.singletonList(null) : List.of();
          case List<?> list -> list;
          default -> List.of(value);
        };
    if (!all.stream().allMatch(String.class::isInstance)) {
      throw refused("has a %s that is not a string".formatted(name));
    }
    return all.stream().map(String.class::cast).toList();
  }

  static WeirException refused(String why) {
    return new WeirException(ErrorCode.UNAUTHENTICATED, "the access token " + why);
  }
}
