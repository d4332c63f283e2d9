package dev.weir.client.tls;

import java.net.Socket;
import java.nio.file.Path;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedTrustManager;

/**
 * Trusts exactly the certificates of a secret file. The handshake proves that the other side has
 * the private key. Host names play no part, because all hosts share that key.
 */
final class SecretTrust extends X509ExtendedTrustManager {

  private final Path file;
  private final List<X509Certificate> pinned;

  SecretTrust(Path file, List<X509Certificate> pinned) {
    this.file = file;
    this.pinned = List.copyOf(pinned);
  }

  private void requirePinned(X509Certificate[] chain) throws CertificateException {
    if (chain.length == 0 || !pinned.contains(chain[0])) {
      throw new CertificateException(
          "the other side's secret differs from " + file + "; use the same file on all hosts");
    }
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type) throws CertificateException {
    requirePinned(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    requirePinned(chain);
  }

  @Override
  public void checkClientTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    requirePinned(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type) throws CertificateException {
    requirePinned(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, Socket socket)
      throws CertificateException {
    requirePinned(chain);
  }

  @Override
  public void checkServerTrusted(X509Certificate[] chain, String type, SSLEngine engine)
      throws CertificateException {
    requirePinned(chain);
  }

  @Override
  public X509Certificate[] getAcceptedIssuers() {
    return pinned.toArray(X509Certificate[]::new);
  }
}
