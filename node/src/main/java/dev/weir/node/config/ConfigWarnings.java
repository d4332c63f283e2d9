package dev.weir.node.config;

import dev.weir.client.tls.Pem;
import dev.weir.messages.WeirException;
import dev.weir.node.cluster.ClusterConfig;
import dev.weir.node.cql.config.CqlConfig;
import dev.weir.node.foundation.auth.EndpointSecurity;
import dev.weir.node.foundation.auth.SecurityConfig;
import dev.weir.node.foundation.config.ConfigFile;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.Settings;
import dev.weir.node.store.driver.DatabaseTls;
import dev.weir.node.store.driver.StoreConnection;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * Finds problems that leave a configuration valid: expired certificates, world-readable secrets and
 * doubtful addresses.
 */
public final class ConfigWarnings {

  private static final List<ConfigKey<Optional<Path>>> CHAINS =
      List.of(
          SecurityConfig.CERTIFICATE, SecurityConfig.ENDPOINT_CERTIFICATE, DatabaseTls.CERTIFICATE);
  private static final List<ConfigKey<Optional<Path>>> AUTHORITIES =
      List.of(SecurityConfig.AUTHORITIES, DatabaseTls.AUTHORITIES);
  private static final List<ConfigKey<Optional<Path>>> SECRETS =
      List.of(
          SecurityConfig.SECRET,
          SecurityConfig.KEY,
          SecurityConfig.ENDPOINT_KEY,
          DatabaseTls.KEY,
          StoreConnection.PASSWORD_FILE,
          ClusterConfig.KEYSTORE,
          ClusterConfig.PASSWORD_FILE);

  private interface FileCheck {
    Optional<String> problem(Path file) throws IOException, GeneralSecurityException;
  }

  private final Settings settings;
  private final Instant now;
  private final List<String> warnings = new ArrayList<>();

  private ConfigWarnings(Settings settings, Instant now) {
    this.settings = settings;
    this.now = now;
  }

  /** Returns one line per warning. Blocks while it reads the files. */
  public static List<String> of(ConfigFile file, Map<String, String> environment, Instant now) {
    return new ConfigWarnings(
            Settings.of(NodeConfig.keys(), Optional.of(file), environment, Map.of()), now)
        .find();
  }

  /** Returns one line per warning about the node's ports. Blocks while it resolves host names. */
  public static List<String> ofPorts(NodeConfig config) {
    List<String> lines = new ArrayList<>();
    if (NetworkConfigCheck.isHiddenFromMembers(
        config.advertise().orElse(config.server().listen()), config.cluster())) {
      lines.add("listen: members on other hosts cannot reach a loopback address; set host");
    }
    if (NetworkConfigCheck.isHiddenFromMembers(config.adminListen(), config.cluster())) {
      lines.add(
          "admin.listen: commands on other hosts cannot reach a loopback address, so they cannot"
              + " confirm a rule on this node; set host");
    }
    if (config.cql().isPresent()) {
      CqlConfig cql = config.cql().get();
      if (demandsUncheckableCertificates(config)) {
        lines.add(
            "database.tls.certificate: drivers need a client certificate too, so all are refused;"
                + " set cql.tls.certificate and cql.tls.authorities");
      }
      // This is valid for a sidecar, whose drivers run on the same host.
      if (NetworkConfigCheck.isHiddenFromMembers(
          cql.advertise().orElse(cql.listen()), config.cluster())) {
        lines.add(
            "cql.listen: members on other hosts cannot forward to a loopback address, so a hot"
                + " partition gets no single owner; name an address of this host");
      }
      if (config.security().endpoint().mode() == EndpointSecurity.Mode.PLAINTEXT
          && !NetworkConfigCheck.isLoopback(cql.listen())) {
        lines.add(
            "cql.plaintext: the drivers' passwords and rows travel unencrypted; use this only in a"
                + " private network or a mesh");
      }
    }
    return List.copyOf(lines);
  }

  private static boolean demandsUncheckableCertificates(NodeConfig config) {
    EndpointSecurity endpoint = config.security().endpoint();
    return config
            .store()
            .connection()
            .tls()
            .flatMap(database -> database.tls().expiry())
            .isPresent()
        && (config.isProtected() || endpoint.isExplicit())
        && endpoint.tls().filter(drivers -> drivers.tls().hasAuthorities()).isEmpty();
  }

  private List<String> find() {
    CHAINS.forEach(key -> check(key, file -> firstInvalid(Pem.certificates(file))));
    AUTHORITIES.forEach(key -> check(key, this::authorities));
    check(ClusterConfig.KEYSTORE, this::keyStore);
    SECRETS.forEach(key -> check(key, ConfigWarnings::exposed));
    return List.copyOf(warnings);
  }

  private void check(ConfigKey<Optional<Path>> key, FileCheck check) {
    settings
        .get(key)
        .ifPresent(file -> {
          try {
            check
                .problem(file)
                .ifPresent(
                    problem -> warnings.add("%s: %s %s".formatted(key.name(), file, problem)));
          } catch (IOException | GeneralSecurityException | WeirException e) {
            warnings.add("%s: %s cannot be checked: %s".formatted(key.name(), file, e));
          }
        });
  }

  /** Warns only if all certificates are invalid, because a bundle may keep retired authorities. */
  private Optional<String> authorities(Path file) {
    List<X509Certificate> all = Pem.certificates(file);
    return all.stream().allMatch(each -> invalid(each).isPresent())
        ? firstInvalid(all)
        : Optional.empty();
  }

  private Optional<String> keyStore(Path file) throws IOException, GeneralSecurityException {
    String password = settings.password(ClusterConfig.PASSWORD_FILE).orElse("");
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(file)) {
      store.load(in, password.toCharArray());
    }
    List<X509Certificate> own = new ArrayList<>();
    for (String alias : Collections.list(store.aliases())) {
      if (store.isKeyEntry(alias)
          && store.getCertificate(alias) instanceof X509Certificate certificate) {
        own.add(certificate);
      }
    }
    return firstInvalid(own);
  }

  private Optional<String> firstInvalid(List<X509Certificate> certificates) {
    return certificates.stream().flatMap(each -> invalid(each).stream()).findFirst();
  }

  private Optional<String> invalid(X509Certificate certificate) {
    Instant from = certificate.getNotBefore().toInstant();
    Instant until = certificate.getNotAfter().toInstant();
    String holds = "holds the certificate " + certificate.getSubjectX500Principal();
    if (now.isAfter(until)) {
      return Optional.of("%s, which expired at %s; renew it".formatted(holds, until));
    }
    return now.isBefore(from)
        ? Optional.of("%s, which is valid only from %s; check the clock".formatted(holds, from))
        : Optional.empty();
  }

  private static Optional<String> exposed(Path file) throws IOException {
    return Files.getPosixFilePermissions(file).contains(PosixFilePermission.OTHERS_READ)
        ? Optional.of("is readable by every user; protect it with chmod o-r")
        : Optional.empty();
  }
}
