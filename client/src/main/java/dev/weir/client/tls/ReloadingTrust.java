package dev.weir.client.tls;

import java.net.Socket;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.function.Predicate;
import java.util.function.Supplier;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Delegates to the most recently loaded certificate authorities, and refuses revoked servers. A
 * revoked client finishes its handshake, so that the server can tell it the reason.
 */
final class ReloadingTrust extends X509ExtendedTrustManager {

  private final Supplier<X509ExtendedTrustManager> latest;
  private final Predicate<X509Certificate> revoked;

  ReloadingTrust(Supplier<X509ExtendedTrustManager> latest, Predicate<X509Certificate> revoked) {
    this.latest = latest;
    this.revoked = revoked;
  }

  private void requireNotRevoked(X509Certificate server) throws CertificateException {
    if (revoked.test(server)) {
      throw new CertificateException(TlsPeer.revoked(server));
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    latest.get().checkClientTrusted(chain, type);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    latest.get().checkClientTrusted(chain, type, socket);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    latest.get().checkClientTrusted(chain, type, engine);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    latest.get().checkServerTrusted(chain, type);
    requireNotRevoked(chain[0]);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    latest.get().checkServerTrusted(chain, type, socket);
    requireNotRevoked(chain[0]);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    latest.get().checkServerTrusted(chain, type, engine);
    requireNotRevoked(chain[0]);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return latest.get().getAcceptedIssuers();
  }
}
