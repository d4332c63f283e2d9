package dev.weir.node.foundation.auth;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.util.ArrayList;
import java.util.Base64;
import java.util.EnumSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import tools.jackson.core.JacksonException;
import tools.jackson.core.StreamReadFeature;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * A signed JSON Web Token (RFC 7519, compact form) with a client's identity and permissions.
 * Parsing is strict: anything unexpected is refused.
 *
 * @param id unique id, used for revocation; empty if absent
 * @param subject the client's identity; empty if absent
 * @param fromSeconds start of validity, in Unix seconds
 * @param untilSeconds end of validity, in Unix seconds
 */
record AccessToken(
    String id, String subject, Permissions permissions, long fromSeconds, long untilSeconds) {

  private static final int MAX_CHARS = 3 << 10;
  private static final int PARTS = 3;

  private static final JsonMapper JSON =
      JsonMapper.builder()
          .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS)
          .build();

  /**
   * Parses a token. The signature is verified before any claim is read.
   *
   * @throws WeirException UNAUTHENTICATED, with the reason
   */
  static AccessToken read(String text, List<PublicKey> keys, String audience) {
    String[] parts = text.split("\\.", -1);
    if (text.length() > MAX_CHARS || parts.length != PARTS) {
      throw refused("is not a JSON Web Token");
    }
    JsonNode header = json(parts[0]);
    if (header.has("crit")) {
      throw refused("has unsupported critical extensions (crit)");
    }
    requireSigned(parts, textOf(header, "alg"), keys);
    JsonNode claims = json(parts[1]);
    if (!textsOf(claims, "aud").contains(audience)) {
      throw refused("is not issued for '%s' (aud)".formatted(audience));
    }
    return new AccessToken(
        textOf(claims, "jti"),
        textOf(claims, "sub"),
        new Permissions(roles(claims), channels(claims)),
        claims.has("nbf") ? secondsOf(claims, "nbf") : 0,
        secondsOf(claims, "exp"));
  }

  private static void requireSigned(String[] parts, String named, List<PublicKey> keys) {
    byte[] text = (parts[0] + "." + parts[1]).getBytes(StandardCharsets.US_ASCII);
    byte[] signature = decoded(parts[2]);
    for (PublicKey key : keys) {
      Optional<SignatureAlgorithm> algorithm =
          SignatureAlgorithm.of(key).filter(way -> way.word().equals(named));
      if (algorithm.isPresent() && algorithm.get().isSigned(key, text, signature)) {
        return;
      }
    }
    throw refused("is not signed by a known issuer (auth.keys)");
  }

  private static Set<Role> roles(JsonNode claims) {
    // Unknown roles belong to other versions or services and are ignored.
    Set<Role> roles = EnumSet.noneOf(Role.class);
    textsOf(claims, "roles").forEach(word -> Role.of(word).ifPresent(roles::add));
    return roles;
  }

  private static ChannelScope channels(JsonNode claims) {
    try {
      return ChannelScope.parse(String.join(",", textsOf(claims, "channels")));
    } catch (IllegalArgumentException e) {
      throw refused("has invalid channels: " + e.getMessage());
    }
  }

  private static long secondsOf(JsonNode claims, String name) {
    JsonNode value = claims.path(name);
    if (!value.isIntegralNumber() || !value.canConvertToLong()) {
      throw refused("has no %s in whole seconds since 1970".formatted(name));
    }
    return value.longValue();
  }

  private static String textOf(JsonNode object, String name) {
    return textsOf(object, name).stream().findFirst().orElse("");
  }

  /** Reads a claim that is either a string or an array of strings. */
  private static List<String> textsOf(JsonNode object, String name) {
    JsonNode value = object.path(name);
    List<JsonNode> all = new ArrayList<>();
    if (value.isArray()) {
      value.forEach(all::add);
    } else if (!value.isMissingNode()) {
      all.add(value);
    }
    if (!all.stream().allMatch(JsonNode::isString)) {
      throw refused("has a %s that is not a string".formatted(name));
    }
    return all.stream().map(JsonNode::stringValue).toList();
  }

  private static JsonNode json(String part) {
    try {
      JsonNode node = JSON.readTree(decoded(part));
      if (node.isObject()) {
        return node;
      }
    } catch (JacksonException e) {
      // The parser's message would not help the client.
    }
    throw refused("is not a JSON Web Token");
  }

  private static byte[] decoded(String part) {
    try {
      return Base64.getUrlDecoder().decode(part);
    } catch (IllegalArgumentException e) {
      throw refused("is not a JSON Web Token");
    }
  }

  static WeirException refused(String why) {
    return new WeirException(ErrorCode.UNAUTHENTICATED, "the access token " + why);
  }
}
