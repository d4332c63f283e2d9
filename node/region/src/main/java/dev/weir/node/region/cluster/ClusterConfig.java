package dev.weir.node.region.cluster;

import dev.weir.client.tls.Tls;
import dev.weir.node.foundation.auth.RevocationList;
import dev.weir.node.foundation.auth.SecurityConfig;
import dev.weir.node.foundation.config.ConfigKey;
import dev.weir.node.foundation.config.ConfigSection;
import dev.weir.node.foundation.config.DnsNames;
import dev.weir.node.foundation.config.Settings;
import dev.weir.topology.NodeAddress;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Configures discovery, failure detection and TLS of a JGroups cluster.
 *
 * @param listen where the other members reach this node
 * @param tls mutual TLS; empty is for closed networks only
 * @param failureTimeout the silence after which a member is suspected
 */
public record ClusterConfig(
    NodeAddress listen, Discovery discovery, Optional<Encryption> tls, Duration failureTimeout) {

  /** Stands for the port of {@code cluster.listen} while {@code cluster.members} is parsed. */
  private static final int OWN_PORT = 0;

  public static final ConfigSection KEYS = new ConfigSection("Cluster");

  private static final ConfigKey<DiscoveryMethod> DISCOVERY =
      KEYS.oneOf("cluster.discovery", DiscoveryMethod.NONE)
          .help(
              "How the nodes of a region find each other: by cluster.members, cluster.directory or"
                  + " cluster.dns-name. A single node uses none. With cluster.members, the default"
                  + " is static.");
  public static final ConfigKey<NodeAddress> LISTEN =
      KEYS.address("cluster.listen", "127.0.0.1:7500", 65_535)
          .help(
              "The address for the region's cluster. Beyond loopback it needs secret-file,"
                  + " cluster.tls or server.tls.authorities.");
  private static final ConfigKey<List<NodeAddress>> MEMBERS =
      KEYS.addresses(
              "cluster.members",
              "",
              0,
              1_000,
              "HOST[:PORT]",
              text -> DnsNames.withDefaultPort(text, OWN_PORT))
          .help(
              "For static discovery: cluster.listen of some or all nodes of the region. The default"
                  + " port is this node's own.");
  private static final ConfigKey<String> DIRECTORY =
      KEYS.text("cluster.directory", "")
          .help("For directory discovery: a directory that all nodes of the region can write to.");
  private static final ConfigKey<String> DNS_NAME =
      KEYS.text("cluster.dns-name", "")
          .help(
              "For dns discovery: a name that resolves to all nodes, such as a Kubernetes"
                  + " headless service. All nodes must use the same port.");
  private static final ConfigKey<Duration> FAILURE_TIMEOUT =
      KEYS.duration("cluster.failure-timeout", "3s", "1s", "60s")
          .help(
              "Peers suspect a node that is silent for this long. Raise it if pauses of the JVM"
                  + " or the network remove healthy nodes.");
  public static final ConfigKey<Optional<Path>> KEYSTORE =
      KEYS.path("cluster.tls.keystore")
          .help(
              "A PKCS#12 file with this node's key and certificate for the cluster and the"
                  + " bridge. If empty, both use secret-file, the local secret, or server.tls if"
                  + " that has authorities. Without any of these, they are not encrypted.");
  private static final ConfigKey<Optional<Path>> TRUSTSTORE =
      KEYS.path("cluster.tls.truststore")
          .help("A PKCS#12 file with the authorities of the nodes' certificates.");
  public static final ConfigKey<Optional<Path>> PASSWORD_FILE =
      KEYS.path("cluster.tls.password-file")
          .help("A file with the password of both stores on its first line.");

  private enum DiscoveryMethod {
    NONE,
    STATIC,
    DIRECTORY,
    DNS
  }

  /** How nodes find each other. */
  public sealed interface Discovery {

    /** The node has no peers. */
    record None() implements Discovery {}

    /** A static list of all nodes, or of some that are always up. */
    record Fixed(List<NodeAddress> members) implements Discovery {

      public Fixed {
        members = List.copyOf(members);
      }
    }

    /** Each node writes its address into a shared directory. */
    record Directory(Path path) implements Discovery {}

    /** A DNS name that resolves to all nodes, such as a Kubernetes headless service. */
    record Dns(String name) implements Discovery {}
  }

  /** Mutual TLS 1.3. */
  public sealed interface Encryption {}

  /** Uses the certificates of {@code server.tls}, or the secret. */
  public record Shared(Tls tls) implements Encryption {}

  /**
   * Uses key stores of its own.
   *
   * @param keystore PKCS#12 file with this node's key and certificate
   * @param truststore PKCS#12 file with the authorities of the nodes' certificates
   * @param password the password of both files
   */
  public record Stores(Path keystore, Path truststore, String password, RevocationList revoked)
      implements Encryption {

    /** Omits the password. */
    @Override
    public String toString() {
      return "Stores[keystore=%s, truststore=%s]".formatted(keystore, truststore);
    }
  }

  /**
   * Reads the {@link #KEYS}.
   *
   * @param security its TLS is used unless the cluster has its own key stores
   */
  public static ClusterConfig read(Settings settings, SecurityConfig security) {
    return new ClusterConfig(
        settings.get(LISTEN),
        readDiscovery(settings),
        readStores(settings, security.revoked())
            .or(() -> security.tls().filter(Tls::hasAuthorities).map(Shared::new)),
        settings.get(FAILURE_TIMEOUT));
  }

  /** Reads this node's certificates from {@code cluster.tls.keystore}; none without it. Blocks. */
  public List<X509Certificate> ownCertificates() throws IOException, GeneralSecurityException {
    List<X509Certificate> own = new ArrayList<>();
    if (tls.orElse(null) instanceof Stores stores) {
      KeyStore store = open(stores.keystore(), stores.password());
      for (String alias : Collections.list(store.aliases())) {
        Stream.ofNullable(store.getCertificateChain(alias))
            .flatMap(Stream::of)
            .forEach(certificate -> own.add((X509Certificate) certificate));
      }
    }
    return own;
  }

  /** Reads the certificates of {@code cluster.tls.truststore}; none without it. Blocks. */
  public List<X509Certificate> authorities() throws IOException, GeneralSecurityException {
    List<X509Certificate> trusted = new ArrayList<>();
    if (tls.orElse(null) instanceof Stores stores) {
      KeyStore store = open(stores.truststore(), stores.password());
      for (String alias : Collections.list(store.aliases())) {
        if (store.getCertificate(alias) instanceof X509Certificate certificate) {
          trusted.add(certificate);
        }
      }
    }
    return trusted;
  }

  private static KeyStore open(Path file, String password)
      throws IOException, GeneralSecurityException {
    KeyStore store = KeyStore.getInstance("PKCS12");
    try (InputStream in = Files.newInputStream(file)) {
      store.load(in, password.toCharArray());
    }
    return store;
  }

  /** Whether the node looks for peers. */
  public boolean isEnabled() {
    return !(discovery instanceof Discovery.None);
  }

  private static Discovery readDiscovery(Settings settings) {
    if (!settings.get(MEMBERS).isEmpty()) {
      settings.setDefault(DISCOVERY, "static");
    }
    DiscoveryMethod method = settings.get(DISCOVERY);
    return switch (method) {
      case NONE -> {
        if (!settings.get(MEMBERS).isEmpty()) {
          settings.reject(DISCOVERY, "with cluster.members it must be static");
        }
        yield new Discovery.None();
      }
      case STATIC -> {
        if (settings.get(MEMBERS).isEmpty()) {
          settings.reject(MEMBERS, "cluster.discovery static needs the nodes' addresses");
        }
        int port = settings.get(LISTEN).port();
        yield new Discovery.Fixed(
            settings.get(MEMBERS).stream()
                .map(each -> each.port() == OWN_PORT ? new NodeAddress(each.host(), port) : each)
                .toList());
      }
      case DIRECTORY ->
          new Discovery.Directory(Path.of(required(settings, DIRECTORY, "a directory")));
      case DNS -> new Discovery.Dns(required(settings, DNS_NAME, "a name"));
    };
  }

  private static String required(Settings settings, ConfigKey<String> key, String what) {
    String value = settings.get(key);
    if (value.isEmpty()) {
      settings.reject(key, "this cluster.discovery needs " + what);
    }
    return value;
  }

  private static Optional<Encryption> readStores(Settings settings, RevocationList revoked) {
    if (settings.get(KEYSTORE).isEmpty()) {
      return Optional.empty();
    }
    Path keystore = readable(settings, KEYSTORE);
    Path truststore = readable(settings, TRUSTSTORE);
    return settings
        .password(PASSWORD_FILE)
        .map(password -> new Stores(keystore, truststore, password, revoked));
  }

  private static Path readable(Settings settings, ConfigKey<Optional<Path>> key) {
    Optional<Path> path = settings.get(key).filter(Files::isReadable);
    if (path.isEmpty()) {
      settings.reject(key, "name a readable PKCS#12 file");
    }
    return path.orElse(Path.of(""));
  }
}
