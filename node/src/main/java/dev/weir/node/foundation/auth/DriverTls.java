package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Pem;
import dev.weir.client.tls.Tls;
import dev.weir.node.foundation.config.Settings;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;
import javax.security.auth.x500.X500Principal;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The TLS of a CQL endpoint whose drivers have certificate authorities of their own. No other port
 * trusts them.
 *
 * @param tls presents the node's certificate to drivers
 * @param authorities the file of {@code cql.tls.authorities}
 * @param nodeAuthorities the file of {@code server.tls.authorities}, to warn of an overlap
 */
public record DriverTls(Tls tls, Path authorities, Optional<Path> nodeAuthorities) {
  private static final Logger log = LoggerFactory.getLogger(DriverTls.class);

  /** Loads the files; empty without {@code cql.tls.authorities}. */
  static Optional<DriverTls> read(Settings settings, Path certificate, Path key) {
    Optional<DriverTls> drivers =
        settings
            .get(SecurityConfig.DRIVER_AUTHORITIES)
            .map(file ->
                new DriverTls(
                    Tls.trusting(file).withCertificate(certificate, key),
                    file,
                    settings.get(SecurityConfig.AUTHORITIES)));
    drivers.ifPresent(
        some -> settings.tryLoading(SecurityConfig.DRIVER_AUTHORITIES, some.tls()::refresh));
    return drivers;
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
    return Pem.certificates(authorities).stream()
        .filter(each ->
            ofNodes.contains(each.getSubjectX500Principal())
                || ofNodes.contains(each.getIssuerX500Principal()))
        .map(each -> each.getSubjectX500Principal().getName())
        .toList();
  }
}
