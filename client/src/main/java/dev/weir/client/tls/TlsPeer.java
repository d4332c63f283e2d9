package dev.weir.client.tls;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.X509ExtendedTrustManager;
import org.jspecify.annotations.Nullable;

/**
 * The other side of a TLS connection. TLS checks a certificate once, but a connection outlives that
 * check: the certificate can be revoked, and its authority or secret can be removed. This class
 * repeats the check after each such change. Thread-safe and non-blocking.
 */
public final class TlsPeer {

  /** The key exchange that the JDK names to a trust manager in TLS 1.3. */
  private static final String ANY_EXCHANGE = "UNKNOWN";

  private record Verdict(Tls.Trust trust, Optional<String> distrust) {}

  private final Tls tls;
  private final X509Certificate[] chain;
  private final boolean isServer;
  private volatile @Nullable Verdict verdict;

  TlsPeer(Tls tls, X509Certificate[] chain, boolean isServer) {
    this.tls = tls;
    this.chain = chain;
    this.isServer = isServer;
  }

  /** The certificate that the peer has shown in its handshake. */
  public X509Certificate certificate() {
    return chain[0];
  }

  /** Returns why the peer is not trusted now; empty if it is. */
  public Optional<String> distrust() {
    Tls.Trust trust = tls.trust();
    Verdict last = verdict;
    if (last == null || !last.trust().equals(trust)) {
      last = new Verdict(trust, check(trust));
      verdict = last;
    }
    return last.distrust();
  }

  private Optional<String> check(Tls.Trust trust) {
    if (trust.revoked().filter(revoked -> revoked.test(certificate())).isPresent()) {
      return Optional.of(revoked(certificate()));
    }
    return trust.authorities().flatMap(this::verify);
  }

  private Optional<String> verify(X509ExtendedTrustManager authorities) {
    try {
      if (isServer) {
        authorities.checkServerTrusted(chain, ANY_EXCHANGE);
      } else {
        authorities.checkClientTrusted(chain, ANY_EXCHANGE);
      }
      return Optional.empty();
    } catch (CertificateException e) {
      return Optional.of(
          "the certificate '%s' has lost its trust: %s"
              .formatted(certificate().getSubjectX500Principal().getName(), e.getMessage()));
    }
  }

  static String revoked(X509Certificate certificate) {
    return "the certificate '%s' was revoked"
        .formatted(certificate.getSubjectX500Principal().getName());
  }
}
