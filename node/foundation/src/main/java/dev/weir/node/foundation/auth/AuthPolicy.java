package dev.weir.node.foundation.auth;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import java.nio.charset.StandardCharsets;
import java.security.PublicKey;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;

/**
 * An immutable snapshot of trusted issuers and revocations.
 *
 * @param keys the issuers' public keys
 * @param revoked revoked access tokens and certificates
 * @param version increases whenever keys or revocations change
 */
record AuthPolicy(AccessConfig config, List<PublicKey> keys, Revocations revoked, int version) {

  AuthPolicy {
    keys = List.copyOf(keys);
  }

  boolean hasRead(List<PublicKey> otherKeys, Revocations otherRevoked) {
    return keys.equals(otherKeys) && revoked.equals(otherRevoked);
  }

  /**
   * Verifies an access token.
   *
   * @throws WeirException UNAUTHENTICATED
   */
  AuthenticatedClient authenticate(Payload credentials, long nowMillis) {
    String text = StandardCharsets.ISO_8859_1.decode(credentials.view()).toString();
    AccessToken token = AccessToken.read(text, keys, config.audience());
    Instant now = Instant.ofEpochMilli(nowMillis);
    Instant until = Instant.ofEpochSecond(token.untilSeconds());
    if (now.isAfter(until.plus(config.leeway()))) {
      throw AccessToken.refused("expired at " + until);
    }
    if (now.plus(config.leeway()).isBefore(Instant.ofEpochSecond(token.fromSeconds()))) {
      throw AccessToken.refused(
          "is not valid before " + Instant.ofEpochSecond(token.fromSeconds()));
    }
    if (now.plus(config.longestLife()).plus(config.leeway()).isBefore(until)) {
      throw AccessToken.refused(
          "ends at %s, more than %s from now (auth.longest-life)"
              .formatted(until, config.longestLife()));
    }
    if (revoked.contains(token.id()) || revoked.contains(token.subject())) {
      throw AccessToken.refused("was revoked");
    }
    return new AuthenticatedClient(
        token.subject(), token.permissions(), until.plus(config.leeway()).toEpochMilli(), version);
  }

  /**
   * Accepts a certificate that TLS has verified. Its holder gets all permissions, like a node.
   *
   * @throws WeirException UNAUTHENTICATED
   */
  AuthenticatedClient authenticate(X509Certificate certificate, long nowMillis) {
    String subject = certificate.getSubjectX500Principal().getName();
    if (revoked.test(certificate)) {
      throw new WeirException(ErrorCode.UNAUTHENTICATED, "the certificate was revoked");
    }
    long until = certificate.getNotAfter().toInstant().toEpochMilli();
    if (nowMillis > until) {
      // A connection may outlive the certificate of its handshake.
      throw new WeirException(
          ErrorCode.UNAUTHENTICATED, "the certificate expired at " + Instant.ofEpochMilli(until));
    }
    return new AuthenticatedClient(subject, Permissions.ALL, until, version);
  }
}
