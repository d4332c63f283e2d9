package dev.weir.node.foundation.auth;

import java.security.Key;
import java.security.interfaces.ECKey;
import java.security.interfaces.EdECKey;
import java.util.Optional;
import org.jose4j.jwa.AlgorithmFactoryFactory;
import org.jose4j.jws.AlgorithmIdentifiers;

/**
 * The supported signature algorithms (RFC 7518, RFC 8037). The key determines the algorithm, so a
 * token cannot choose how it is verified.
 */
enum SignatureAlgorithm {
  ED25519(AlgorithmIdentifiers.EDDSA),
  P256(AlgorithmIdentifiers.ECDSA_USING_P256_CURVE_AND_SHA256);

  private static final int P256_BITS = 256;

  static {
    // The library probes all its algorithms once. This happens here, when the keys are read, so
    // that the first token holds up no event loop.
    var _ = AlgorithmFactoryFactory.getInstance();
  }

  /** The value of a token's {@code alg} header. */
  private final String name;

  SignatureAlgorithm(String name) {
    this.name = name;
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
}
