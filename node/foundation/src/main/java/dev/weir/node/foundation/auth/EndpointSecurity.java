package dev.weir.node.foundation.auth;

import dev.weir.node.foundation.config.Settings;
import java.util.Optional;

/**
 * How the CQL endpoint protects the drivers' connections. Peers use the node's TLS on the same
 * port.
 *
 * @param tls empty if drivers connect in plaintext
 * @param demandsIdentity whether a driver needs a client certificate if the database asks for no
 *     login
 */
public record EndpointSecurity(Mode mode, Optional<DriverTls> tls, boolean demandsIdentity) {

  static final EndpointSecurity NONE = new EndpointSecurity(Mode.NONE, Optional.empty(), false);

  /** The setting that decides about the drivers' TLS. */
  public enum Mode {
    /** Plaintext by default, for loopback and closed test networks. */
    NONE,
    /** {@code cql.plaintext}. */
    PLAINTEXT,
    /** {@code server.tls.certificate}. */
    NODE_CERTIFICATE,
    /** {@code cql.tls.certificate}. */
    OWN_CERTIFICATE
  }

  static EndpointSecurity read(Settings settings) {
    settings.bothOrNeither(SecurityConfig.ENDPOINT_CERTIFICATE, SecurityConfig.ENDPOINT_KEY);
    boolean hasCertificate = settings.get(SecurityConfig.ENDPOINT_CERTIFICATE).isPresent();
    boolean hasAuthorities = settings.get(SecurityConfig.DRIVER_AUTHORITIES).isPresent();
    Optional<DriverTls> tls = DriverTls.read(settings);
    if (settings.get(SecurityConfig.PLAINTEXT)) {
      if (hasCertificate || hasAuthorities) {
        settings.reject(SecurityConfig.PLAINTEXT, "set either cql.plaintext or cql.tls");
      }
      return new EndpointSecurity(Mode.PLAINTEXT, Optional.empty(), false);
    }
    if (hasAuthorities && !hasCertificate && settings.get(SecurityConfig.CERTIFICATE).isEmpty()) {
      settings.reject(
          SecurityConfig.DRIVER_AUTHORITIES, "also set cql.tls.certificate and cql.tls.key");
    }
    if (tls.isEmpty()) {
      return NONE;
    }
    return new EndpointSecurity(
        hasCertificate ? Mode.OWN_CERTIFICATE : Mode.NODE_CERTIFICATE,
        tls,
        !hasCertificate || hasAuthorities || settings.get(SecurityConfig.AUTHORITIES).isPresent());
  }

  /** Whether the endpoint has a setting of its own, which lets it listen beyond loopback. */
  public boolean isExplicit() {
    return mode == Mode.PLAINTEXT || mode == Mode.OWN_CERTIFICATE;
  }

  /** Whether the endpoint has an authority for the drivers' certificates. */
  public boolean checksCertificates() {
    return tls.flatMap(DriverTls::authorities).isPresent();
  }
}
