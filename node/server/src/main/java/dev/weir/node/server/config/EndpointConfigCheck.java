package dev.weir.node.server.config;

import dev.weir.client.pem.Pem;
import dev.weir.messages.WeirException;
import dev.weir.node.database.driver.DatabaseTls;
import dev.weir.node.database.driver.StoreConnection;
import dev.weir.node.foundation.auth.EndpointSecurity;
import dev.weir.node.foundation.auth.SecurityConfig;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Optional;

/** Checks that a CQL endpoint's security fits the node's and the database's. */
record EndpointConfigCheck(Settings settings, NodeConfig config) {

  /** Records problems in the settings. Blocks while it reads files and resolves host names. */
  void run() {
    if (config.cql().isPresent()) {
      requireDriverAuthority();
      requireSeparate(SecurityConfig.AUTHORITIES.name(), certificates(SecurityConfig.AUTHORITIES));
      requireSeparate("cluster.tls.truststore", clusterAuthorities());
      requireEncryptedDatabase();
    }
  }

  private void requireEncryptedDatabase() {
    if (config.needsLoopbackDatabase()
        && !config.store().connection().contactPoints().stream()
            .allMatch(NetworkConfigCheck::isLoopback)) {
      settings.reject(
          StoreConnection.CONTACT_POINTS,
          "drivers use TLS, but their passwords and rows would reach this database unencrypted: "
              + NodeConfig.DATABASE_TLS_ADVICE);
    }
  }

  /** Without an authority, the endpoint would refuse every driver that needs a certificate. */
  private void requireDriverAuthority() {
    EndpointSecurity endpoint = config.security().endpoint();
    boolean admitsAll = config.security().access().isEmpty() && !endpoint.isExplicit();
    if (admitsAll || settings.get(SecurityConfig.DRIVER_AUTHORITIES).isPresent()) {
      return;
    }
    String remedy =
        "name an authority that signs only the drivers' certificates"
            + (endpoint.tls().isEmpty() ? ", and set cql.tls.certificate and cql.tls.key" : "");
    if (settings.get(DatabaseTls.CERTIFICATE).isPresent()) {
      settings.reject(
          SecurityConfig.DRIVER_AUTHORITIES,
          "with database.tls.certificate, drivers need a certificate too: " + remedy);
    } else if (endpoint.demandsIdentity() && config.store().connection().login().isEmpty()) {
      settings.reject(
          SecurityConfig.DRIVER_AUTHORITIES,
          "without a database login, drivers need a certificate: " + remedy);
    }
  }

  private void requireSeparate(String setting, List<X509Certificate> ofNodes) {
    certificates(SecurityConfig.DRIVER_AUTHORITIES).stream()
        .filter(ofDrivers -> ofNodes.stream().anyMatch(each -> covers(each, ofDrivers)))
        .findFirst()
        .ifPresent(shared ->
            settings.reject(
                SecurityConfig.DRIVER_AUTHORITIES,
                "%s also trusts '%s', whose certificates thus have a node's rights: give drivers a separate root"
                    .formatted(setting, shared.getSubjectX500Principal().getName())));
  }

  /** Whether trust in {@code authority} extends to the certificates that {@code other} signs. */
  private static boolean covers(X509Certificate authority, X509Certificate other) {
    try {
      other.verify(authority.getPublicKey());
      return true;
    } catch (GeneralSecurityException _) {
      return other.getPublicKey().equals(authority.getPublicKey());
    }
  }

  private List<X509Certificate> certificates(ConfigKey<Optional<Path>> key) {
    try {
      return settings.get(key).map(Pem::certificates).orElse(List.of());
    } catch (WeirException _) {
      // Loading the TLS has reported the file.
      return List.of();
    }
  }

  private List<X509Certificate> clusterAuthorities() {
    try {
      return config.cluster().authorities();
    } catch (IOException | GeneralSecurityException _) {
      // The cluster cannot open such a store either, so it admits nobody.
      return List.of();
    }
  }
}
