package dev.weir.node.store;

import com.datastax.oss.driver.api.core.metadata.EndPoint;
import com.datastax.oss.driver.api.core.ssl.SslEngineFactory;
import dev.weir.client.tls.Tls;
import java.net.InetSocketAddress;
import java.net.SocketAddress;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;

/**
 * TLS settings for database connections.
 *
 * @param tls {@code database.tls.authorities}, {@code .certificate} and {@code .key}; the owner
 *     {@linkplain Tls#refresh loads} them before the first connection and when the files change
 * @param verifiesHosts {@code database.tls.verify-hosts}: whether a certificate must name its
 *     database node's address
 */
public record DatabaseTls(Tls tls, boolean verifiesHosts) {

  /** Database releases of 2018 to 2020 support only TLS 1.2. */
  private static final String[] PROTOCOLS = {"TLSv1.3", "TLSv1.2"};

  /** Creates the engine of each new connection from the most recently loaded files. */
  SslEngineFactory engines() {
    return new SslEngineFactory() {
      @Override
      public SSLEngine newSslEngine(EndPoint database) {
        return engine(database.resolve());
      }

      @Override
      public void close() {
        // Nothing to release.
      }
    };
  }

  private SSLEngine engine(SocketAddress database) {
    // getHostString avoids a DNS lookup, which would block the event loop.
    SSLEngine engine =
        database instanceof InetSocketAddress address
            ? tls.context().createSSLEngine(address.getHostString(), address.getPort())
            : tls.context().createSSLEngine();
    engine.setUseClientMode(true);
    SSLParameters parameters = engine.getSSLParameters();
    parameters.setProtocols(PROTOCOLS);
    if (verifiesHosts) {
      parameters.setEndpointIdentificationAlgorithm("HTTPS");
    }
    engine.setSSLParameters(parameters);
    return engine;
  }
}
