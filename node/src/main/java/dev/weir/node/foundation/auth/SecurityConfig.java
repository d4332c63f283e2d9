package dev.weir.node.foundation.auth;

import dev.weir.client.tls.Tls;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.Settings;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * The node's encryption and authentication.
 *
 * @param tls empty disables encryption
 * @param access empty disables authentication
 * @param drivers empty if the CQL endpoint uses {@code tls}
 */
public record SecurityConfig(
    Optional<Tls> tls, Optional<AccessConfig> access, Optional<DriverTls> drivers) {

  public static final ConfigSection KEYS = new ConfigSection("TLS");

  public static final ConfigKey<Optional<Path>> CERTIFICATE =
      KEYS.path("server.tls.certificate")
          .help(
              "A PEM file with this node's certificate chain. If empty, connections are not"
                  + " encrypted. Reloaded on change.");
  public static final ConfigKey<Optional<Path>> KEY =
      KEYS.path("server.tls.key")
          .help("A PEM file with that certificate's private key. Reloaded on change.");
  public static final ConfigKey<Optional<Path>> AUTHORITIES =
      KEYS.path("server.tls.authorities")
          .help(
              "A PEM file with the authorities of all nodes' certificates. Any certificate"
                  + " that they sign has all permissions. Reloaded on change.");
  static final ConfigKey<Optional<Path>> DRIVER_AUTHORITIES =
      KEYS.path("cql.tls.authorities")
          .help(
              "A PEM file with the authorities of CQL drivers' certificates, which no other port"
                  + " accepts. If empty, server.tls.authorities. Reloaded on change.");

  private static final SecurityConfig NONE =
      new SecurityConfig(Optional.empty(), Optional.empty(), Optional.empty());

  /**
   * Reads the keys and loads their files, so that a bad file is reported before the node starts.
   */
  public static SecurityConfig read(Settings settings) {
    if (!settings.bothOrNeither(CERTIFICATE, KEY)) {
      return NONE;
    }
    Optional<Path> certificate = settings.get(CERTIFICATE);
    Optional<Path> authorities = settings.get(AUTHORITIES);
    boolean authenticates =
        authorities.isPresent() || settings.get(AccessConfig.ISSUER_KEYS).isPresent();
    if (!authenticates && settings.get(DRIVER_AUTHORITIES).isPresent()) {
      settings.reject(
          DRIVER_AUTHORITIES,
          "the node authenticates no client: also set server.tls.authorities or auth.keys");
    }
    if (certificate.isEmpty()) {
      if (authenticates) {
        settings.reject(CERTIFICATE, "authentication needs TLS: name a certificate");
      }
      return NONE;
    }
    Tls tls =
        authorities
            .map(Tls::trusting)
            .orElseGet(Tls::usual)
            .withCertificate(certificate.get(), settings.get(KEY).orElseThrow());
    settings.tryLoading(CERTIFICATE, tls::refresh);
    return new SecurityConfig(
        Optional.of(tls),
        authenticates ? Optional.of(AccessConfig.read(settings)) : Optional.empty(),
        DriverTls.read(settings, certificate.get(), settings.get(KEY).orElseThrow()));
  }

  /** Whether connections are both encrypted and authenticated. */
  public boolean isProtected() {
    return tls.isPresent() && access.isPresent();
  }

  /** Returns the TLS context for cluster traffic; empty without {@code server.tls.authorities}. */
  public Optional<SSLContext> clusterContext() {
    return tls.filter(Tls::hasAuthorities).map(Tls::lasting);
  }

  /** Loads the keys. Blocks while it reads the files. */
  public ServerSecurity load(InstantSource wall) {
    drivers.ifPresent(DriverTls::warnOfOverlap);
    return new ServerSecurity(
        tls,
        access.map(some -> ClientAuthenticator.of(some, wall)).orElseGet(ClientAuthenticator::open),
        drivers);
  }
}
