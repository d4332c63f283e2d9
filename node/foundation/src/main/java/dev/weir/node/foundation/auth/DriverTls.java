package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Tls;
import dev.weir.node.foundation.config.Settings;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;

/** The TLS between drivers and the CQL endpoint. Thread-safe. */
public final class DriverTls {

  /** The suites of TLS 1.3, and those of 1.2 with forward secrecy and authenticated encryption. */
  private static final Pattern CIPHERS =
      Pattern.compile("TLS_(ECDHE_(RSA|ECDSA)_WITH_)?(AES_(128|256)_GCM|CHACHA20_POLY1305)_.*");

  private final Tls tls;
  private final List<String> protocols;
  private final Optional<Path> authorities;

  /**
   * Reads no file.
   *
   * @param protocols the JDK's names of the accepted versions
   * @param authorities the file of {@code cql.tls.authorities}, which no other port trusts
   */
  private DriverTls(Tls tls, List<String> protocols, Optional<Path> authorities) {
    this.tls = tls;
    this.protocols = protocols;
    this.authorities = authorities;
  }

  /** Loads the files; empty without a certificate for drivers. The secret's is for nodes only. */
  static Optional<DriverTls> read(Settings settings) {
    List<String> protocols = settings.get(SecurityConfig.ENDPOINT_PROTOCOLS);
    Optional<Path> authorities = settings.get(SecurityConfig.DRIVER_AUTHORITIES);
    boolean hasOwn = settings.get(SecurityConfig.ENDPOINT_CERTIFICATE).isPresent();
    var certificate = hasOwn ? SecurityConfig.ENDPOINT_CERTIFICATE : SecurityConfig.CERTIFICATE;
    var key = hasOwn ? SecurityConfig.ENDPOINT_KEY : SecurityConfig.KEY;
    Optional<Tls> tls = SecurityConfig.tlsOf(settings, certificate, key, authorities);
    var blamed = hasOwn || authorities.isEmpty() ? certificate : SecurityConfig.DRIVER_AUTHORITIES;
    tls.ifPresent(own -> settings.tryLoading(blamed, own::refresh));
    return tls.map(some -> new DriverTls(some, protocols, authorities));
  }

  static List<String> protocolsFrom(String minimum) {
    return switch (minimum) {
      case "1.2" -> List.of("TLSv1.3", "TLSv1.2");
      case "1.3" -> List.of("TLSv1.3");
      default -> throw new IllegalArgumentException(minimum);
    };
  }

  public Tls tls() {
    return tls;
  }

  /** The file of {@code cql.tls.authorities}. Without it, drivers cannot show a certificate. */
  public Optional<Path> authorities() {
    return authorities;
  }

  /** Creates the server engine for a driver's connection. */
  public SSLEngine engine() {
    SSLEngine engine = tls.welcoming();
    engine.setEnabledProtocols(protocols.toArray(String[]::new));
    engine.setEnabledCipherSuites(
        Stream.of(engine.getEnabledCipherSuites())
            .filter(CIPHERS.asMatchPredicate())
            .toArray(String[]::new));
    return engine;
  }
}
