package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Pem;
import dev.weir.client.tls.Tls;
import dev.weir.node.foundation.config.Settings;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import javax.net.ssl.SSLEngine;
import javax.security.auth.x500.X500Principal;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TLS between drivers and the CQL endpoint. Thread-safe. */
public final class DriverTls {
  private static final Logger log = LoggerFactory.getLogger(DriverTls.class);

  /** The suites of TLS 1.3, and those of 1.2 with forward secrecy and authenticated encryption. */
  private static final Pattern CIPHERS =
      Pattern.compile("TLS_(ECDHE_(RSA|ECDSA)_WITH_)?(AES_(128|256)_GCM|CHACHA20_POLY1305)_.*");

  private final Tls tls;
  private final List<String> protocols;
  private final Optional<Path> authorities;
  private final Optional<Path> nodeAuthorities;

  /** The drivers' authorities that the nodes trust too. */
  private volatile List<String> overlap = List.of();

  /** The subject of the first driver that has shown a certificate of the nodes' authority. */
  private final AtomicReference<@Nullable String> driverAsNode = new AtomicReference<>();

  /**
   * Reads no file.
   *
   * @param protocols the JDK's names of the accepted versions
   * @param authorities the file of {@code cql.tls.authorities}, which no other port trusts
   * @param nodeAuthorities the file of {@code server.tls.authorities}
   */
  private DriverTls(
      Tls tls, List<String> protocols, Optional<Path> authorities, Optional<Path> nodeAuthorities) {
    this.tls = tls;
    this.protocols = protocols;
    this.authorities = authorities;
    this.nodeAuthorities = nodeAuthorities;
  }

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

  public Tls tls() {
    return tls;
  }

  /** The file of {@code cql.tls.authorities}. With it, a driver's certificate is no node's. */
  public Optional<Path> authorities() {
    return authorities;
  }

  /** Whether the nodes' authorities check the drivers' certificates, for lack of other ones. */
  public boolean usesNodeAuthorities() {
    return authorities.isEmpty() && nodeAuthorities.isPresent();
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
      checkOverlap();
    }
    return changed;
  }

  /**
   * An overlap is allowed, because drivers need both authorities while they change certificates.
   */
  void checkOverlap() {
    overlap = readOverlap();
    overlap.forEach(name -> log.warn("{}; give drivers a separate root", ofOverlap(name)));
  }

  private static String ofOverlap(String authority) {
    return "server.tls.authorities also trusts '%s' of cql.tls.authorities, so its certificates have all permissions on every port"
        .formatted(authority);
  }

  /** Notes that a driver has shown a certificate of the nodes' authority, and warns once. */
  public void onNodeCertificate(X509Certificate certificate) {
    String subject = certificate.getSubjectX500Principal().getName();
    if (driverAsNode.compareAndSet(null, subject)) {
      log.warn("{}; set cql.tls.authorities to a separate authority", ofDriver(subject));
    }
  }

  private static String ofDriver(String subject) {
    return "the CQL driver's certificate '%s' has all permissions on every port, because server.tls.authorities trusts it"
        .formatted(subject);
  }

  /** Returns the evidence that a driver's certificate has a node's rights, if there is any. */
  public Optional<String> nodeRights() {
    return Optional.ofNullable(driverAsNode.get())
        .map(DriverTls::ofDriver)
        .or(() -> overlap.stream().findFirst().map(DriverTls::ofOverlap));
  }

  /** Names the drivers' authorities that are the nodes' too, or that one of these has issued. */
  private List<String> readOverlap() {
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
