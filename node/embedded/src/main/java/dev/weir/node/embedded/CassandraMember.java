package dev.weir.node.embedded;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * One Cassandra node of the embedded database.
 *
 * @param name lower-case letters, digits, - and _; unique in its database, and the name of its
 *     directory
 * @param address a literal IP address; all of 127/8 works on Linux without any set-up
 * @param cqlPort where drivers connect
 * @param storagePort where the other members connect
 * @param dataCenter the name that drivers give as their local data center
 * @param rack the rack's name
 * @param namespace the network namespace to run in; empty for this process's. A namespace needs
 *     root, and its ports are assumed to be free.
 * @param advertised the IP address that drivers are told, such as a proxy's; empty for the member's
 */
public record CassandraMember(
    String name,
    String address,
    int cqlPort,
    int storagePort,
    String dataCenter,
    String rack,
    Optional<String> namespace,
    Optional<String> advertised) {
  /** Cassandra's default CQL port. */
  public static final int CQL_PORT = 9042;

  /** Cassandra's default internode port. */
  public static final int STORAGE_PORT = 7000;

  public CassandraMember {
    requireWord("name", name);
    requireWord("data center", dataCenter);
    requireWord("rack", rack);
    requirePort("CQL", cqlPort);
    requirePort("storage", storagePort);
    InetAddress.ofLiteral(address);
    namespace.ifPresent(word -> requireWord("namespace", word));
    advertised.ifPresent(InetAddress::ofLiteral);
  }

  /** A member in this process's network namespace. */
  public CassandraMember(
      String name, String address, int cqlPort, int storagePort, String dataCenter, String rack) {
    this(name, address, cqlPort, storagePort, dataCenter, rack, Optional.empty(), Optional.empty());
  }

  /** A member on the default ports. */
  public CassandraMember(String name, String address, String dataCenter, String rack) {
    this(name, address, CQL_PORT, STORAGE_PORT, dataCenter, rack);
  }

  /** Returns a copy that runs in a network namespace, which must have the member's address. */
  public CassandraMember in(String other) {
    return new CassandraMember(
        name, address, cqlPort, storagePort, dataCenter, rack, Optional.of(other), advertised);
  }

  /** Returns a copy that sends drivers to its CQL port at another IP address. */
  public CassandraMember advertising(String other) {
    return new CassandraMember(
        name, address, cqlPort, storagePort, dataCenter, rack, namespace, Optional.of(other));
  }

  /** Wraps a command to run in the member's network namespace. */
  List<String> inside(List<String> command) {
    List<String> all = new ArrayList<>();
    namespace.ifPresent(word -> all.addAll(List.of("ip", "netns", "exec", word)));
    all.addAll(command);
    return all;
  }

  /** Where a driver connects. */
  public InetSocketAddress contactPoint() {
    return new InetSocketAddress(InetAddress.ofLiteral(address), cqlPort);
  }

  private static void requireWord(String what, String word) {
    if (!word.matches("[a-z0-9][a-z0-9_-]{0,62}")) {
      throw new IllegalArgumentException(
          "a member's %s is lower-case letters, digits, - and _, at most 63; got '%s'"
              .formatted(what, word));
    }
  }

  private static void requirePort(String what, int port) {
    if (port < 1 || port > 65_535) {
      throw new IllegalArgumentException(
          "the %s port must be 1 to 65535; got %d".formatted(what, port));
    }
  }
}
