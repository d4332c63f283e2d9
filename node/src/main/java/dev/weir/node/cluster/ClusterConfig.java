package dev.weir.node.cluster;

import dev.weir.topology.NodeAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import javax.net.ssl.SSLContext;

/**
 * Configures discovery, failure detection and TLS of a JGroups cluster.
 *
 * @param listen where the other members reach this node; failure detection uses the port 100 above
 *     it
 * @param tls mutual TLS; empty is for closed networks only
 * @param failureTimeout the silence after which a member is suspected
 */
public record ClusterConfig(
    NodeAddress listen, Discovery discovery, Optional<Tls> tls, Duration failureTimeout) {

  /** The offset from {@code listen} to the port for socket-based failure detection. */
  public static final int WATCH_OFFSET = 100;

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
  public sealed interface Tls {}

  /** Uses the certificates of {@code server.tls}. */
  public record Shared(SSLContext context) implements Tls {}

  /**
   * Uses key stores of its own.
   *
   * @param keystore PKCS#12 file with this node's key and certificate
   * @param truststore PKCS#12 file with the authorities of the nodes' certificates
   * @param password the password of both files
   */
  public record Stores(Path keystore, Path truststore, String password) implements Tls {

    /** Omits the password. */
    @Override
    public String toString() {
      return "Stores[keystore=%s, truststore=%s]".formatted(keystore, truststore);
    }
  }

  public ClusterConfig {
    if (failureTimeout.toSeconds() < 1 || failureTimeout.toSeconds() > 60) {
      throw new IllegalArgumentException(
          "failure timeout %s is not within 1s..60s".formatted(failureTimeout));
    }
  }
}
