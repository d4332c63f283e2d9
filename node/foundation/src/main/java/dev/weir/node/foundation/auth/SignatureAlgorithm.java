package dev.weir.node.foundation.auth;

import java.security.GeneralSecurityException;
import java.security.Key;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.Signature;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.util.Optional;

/**
 * The supported signature algorithms (RFC 7518, RFC 8037). The key determines the algorithm, so a
 * token cannot choose how it is verified.
 */
enum SignatureAlgorithm {
  ED25519("EdDSA", "Ed25519"),
  P256("ES256", "SHA256withECDSAinP1363Format");

  private static final int P256_BITS = 256;

  /** The value of a token's {@code alg} header. */
  private final String name;

  /** The JDK's name. */
  private final String algorithm;

  SignatureAlgorithm(String name, String algorithm) {
    this.name = name;
    this.algorithm = algorithm;
  }

  /** The algorithm for a key; empty if the key type is unsupported. */
  static Optional<SignatureAlgorithm> of(Key key) {
    if (key instanceof ECKey curve) {
      return curve.getParams().getOrder().bitLength() == P256_BITS
          ? Optional.of(P256)
          : Optional.empty();
    }
    return key instanceof EdECKey edwards && edwards.getParams().getName().equals("Ed25519")
        ? Optional.of(ED25519)
        : Optional.empty();
  }

  String word() {
    return name;
  }

  byte[] sign(PrivateKey key, byte[] text) throws GeneralSecurityException {
    Signature signature = Signature.getInstance(algorithm);
    signature.initSign(key);
    signature.update(text);
    return signature.sign();
  }

  /** Verifies a signature; false if it is malformed. */
  boolean isSigned(PublicKey key, byte[] text, byte[] signed) {
    try {
      Signature signature = Signature.getInstance(algorithm);
      signature.initVerify(key);
      signature.update(text);
      return signature.verify(signed);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }
}
