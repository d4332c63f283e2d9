package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Pem;
import dev.weir.client.tls.Tls;
import dev.weir.node.foundation.config.Settings;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS between drivers and the CQL endpoint.
 *
 * @param protocols the JDK's names of the accepted versions
 * @param authorities the file of {@code cql.tls.authorities}, which no other port trusts
 * @param nodeAuthorities the file of {@code server.tls.authorities}, to warn of an overlap
 */
public record DriverTls(
    Tls tls, List<String> protocols, Optional<Path> authorities, Optional<Path> nodeAuthorities) {
  private static final Logger log = LoggerFactory.getLogger(DriverTls.class);

  /** The suites of TLS 1.3, and those of 1.2 with forward secrecy and authenticated encryption. */
  private static final Pattern CIPHERS =
      Pattern.compile("TLS_(ECDHE_(RSA|ECDSA)_WITH_)?(AES_(128|256)_GCM|CHACHA20_POLY1305)_.*");

  /** Loads the files; empty without a certificate for drivers. The secret's is for nodes only. */
  static Optional<DriverTls> read(Settings settings, Optional<Tls> ofNode) {
    List<String> protocols = settings.get(SecurityConfig.ENDPOINT_PROTOCOLS);
    Optional<Path> authorities = settings.get(SecurityConfig.DRIVER_AUTHORITIES);
    Optional<Path> ofNodes = settings.get(SecurityConfig.AUTHORITIES);
    Optional<Tls> tls;
    if (settings.get(SecurityConfig.ENDPOINT_CERTIFICATE).isPresent()) {
      tls =
          SecurityConfig.tlsOf(
              settings,
              SecurityConfig.ENDPOINT_CERTIFICATE,
              SecurityConfig.ENDPOINT_KEY,
              authorities.or(() -> ofNodes));
      tls.ifPresent(own -> settings.tryLoading(SecurityConfig.ENDPOINT_CERTIFICATE, own::refresh));
    } else if (authorities.isPresent()) {
      tls =
          SecurityConfig.tlsOf(
              settings, SecurityConfig.CERTIFICATE, SecurityConfig.KEY, authorities);
      tls.ifPresent(own -> settings.tryLoading(SecurityConfig.DRIVER_AUTHORITIES, own::refresh));
    } else {
      tls = ofNode.filter(_ -> settings.get(SecurityConfig.SECRET).isEmpty());
    }
    return tls.map(some -> new DriverTls(some, protocols, authorities, ofNodes));
  }

  static List<String> protocolsFrom(String minimum) {
    return switch (minimum) {
      case "1.2" -> List.of("TLSv1.3", "TLSv1.2");
      case "1.3" -> List.of("TLSv1.3");
      default -> throw new IllegalArgumentException(minimum);
    };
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

  /** Reloads changed files, and returns whether there were any. Blocks. */
  boolean refresh() {
    boolean changed = tls.refresh();
    if (changed) {
      warnOfOverlap();
    }
    return changed;
  }

  /**
   * An overlap is allowed, because drivers need both authorities while they change certificates.
   */
  void warnOfOverlap() {
    overlap()
        .forEach(name ->
            log.warn(
                "server.tls.authorities also trusts '{}' of cql.tls.authorities, so its"
                    + " certificates have all permissions on every port; give drivers a separate"
                    + " root",
                name));
  }

  /** Names the drivers' authorities that are the nodes' too, or that one of these has issued. */
  private List<String> overlap() {
    List<X500Principal> ofNodes =
        nodeAuthorities.map(Pem::certificates).orElse(List.of()).stream()
            .map(X509Certificate::getSubjectX500Principal)
            .toList();
    return authorities.map(Pem::certificates).orElse(List.of()).stream()
        .filter(each ->
            ofNodes.contains(each.getSubjectX500Principal())
                || ofNodes.contains(each.getIssuerX500Principal()))
        .map(each -> each.getSubjectX500Principal().getName())
        .toList();
  }
}
