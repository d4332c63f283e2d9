package dev.weir.node.store;

import dev.weir.topology.NodeAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Connection settings for a region's database.
 *
 * @param contactPoints {@code database.contact-points}: 1 to 64 addresses
 * @param localDatacenter {@code database.local-datacenter}: the database's name for the local
 *     region
 * @param keyspace {@code database.keyspace}: up to 48 lower-case letters, digits and underscores,
 *     starting with a letter
 * @param createReplication {@code database.create-replication}: replicas (1 to 9) per data centre
 *     for creating a missing keyspace; if empty, a missing keyspace is an error
 * @param requestTimeout {@code database.request-timeout}: the timeout of one statement, 50 ms to 30
 *     s; a nearer deadline shortens it
 * @param login {@code database.username} and {@code database.password}
 * @param tls empty disables TLS
 */
public record StoreConnection(
    List<NodeAddress> contactPoints,
    String localDatacenter,
    String keyspace,
    Map<String, Integer> createReplication,
    Duration requestTimeout,
    Optional<Login> login,
    Optional<DatabaseTls> tls) {

  public static final Duration DEFAULT_REQUEST_TIMEOUT = Duration.ofSeconds(1);

  public static final int MAX_CONTACT_POINTS = 64;

  /** Per data centre. */
  public static final int MAX_REPLICAS = 9;

  private static final Pattern KEYSPACE = Pattern.compile("[a-z][a-z0-9_]{0,47}");
  private static final Pattern DATACENTER = Pattern.compile("[A-Za-z0-9_.-]{1,64}");

  /** Database credentials. {@code toString} omits the password. */
  public record Login(String username, String password) {
    @Override
    public String toString() {
      return "Login[" + username + "]";
    }
  }

  public StoreConnection {
    contactPoints = List.copyOf(contactPoints);
    createReplication = Map.copyOf(createReplication);
    var problems = new ArrayList<String>();
    StoreSettings.within(
        problems, "number of database.contact-points", contactPoints.size(), 1, MAX_CONTACT_POINTS);
    if (!isDatacenter(localDatacenter)) {
      problems.add("database.local-datacenter '%s' is not a name".formatted(localDatacenter));
    }
    if (!isKeyspace(keyspace)) {
      problems.add(
          "database.keyspace '%s' must be up to 48 of a-z, 0-9 and _, a letter first"
              .formatted(keyspace));
    }
    createReplication.forEach((datacenter, replicas) -> {
      if (!isDatacenter(datacenter)) {
        problems.add("database.create-replication '%s' is not a name".formatted(datacenter));
      }
      StoreSettings.within(
          problems, "database.create-replication." + datacenter, replicas, 1, MAX_REPLICAS);
    });
    StoreSettings.within(
        problems,
        "database.request-timeout",
        requestTimeout,
        Duration.ofMillis(50),
        Duration.ofSeconds(30));
    StoreSettings.refuse(problems);
  }

  /** Whether the name is valid for a keyspace. */
  public static boolean isKeyspace(String name) {
    return KEYSPACE.matcher(name).matches();
  }

  /** Whether the name is valid for a data centre. */
  public static boolean isDatacenter(String name) {
    return DATACENTER.matcher(name).matches();
  }

  /** Default settings for an existing keyspace. */
  public static StoreConnection of(
      List<NodeAddress> contactPoints, String localDatacenter, String keyspace) {
    return new StoreConnection(
        contactPoints,
        localDatacenter,
        keyspace,
        Map.of(),
        DEFAULT_REQUEST_TIMEOUT,
        Optional.empty(),
        Optional.empty());
  }

  /** Returns a copy that creates a missing keyspace with this replication. */
  public StoreConnection creating(Map<String, Integer> replication) {
    return new StoreConnection(
        contactPoints, localDatacenter, keyspace, replication, requestTimeout, login, tls);
  }

  public StoreConnection timingOutAfter(Duration timeout) {
    return new StoreConnection(
        contactPoints, localDatacenter, keyspace, createReplication, timeout, login, tls);
  }

  public StoreConnection as(Login user) {
    return new StoreConnection(
        contactPoints,
        localDatacenter,
        keyspace,
        createReplication,
        requestTimeout,
        Optional.of(user),
        tls);
  }

  public StoreConnection encryptedBy(DatabaseTls encryption) {
    return new StoreConnection(
        contactPoints,
        localDatacenter,
        keyspace,
        createReplication,
        requestTimeout,
        login,
        Optional.of(encryption));
  }
}
