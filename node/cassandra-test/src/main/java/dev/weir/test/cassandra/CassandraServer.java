package dev.weir.test.cassandra;

import dev.weir.test.launcher.ServerExtension;
import java.net.InetSocketAddress;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * A JUnit extension that gives its tests an empty keyspace in a real Cassandra.
 *
 * <pre>
 * &#64;RegisterExtension static CassandraServer cassandra = CassandraServer.create();
 *
 * CqlSession session = CqlSession.builder()
 *     .addContactPoint(cassandra.contactPoint())
 *     .withLocalDatacenter(cassandra.localDatacenter())
 *     .withKeyspace(cassandra.keyspace())
 *     .build();
 * </pre>
 *
 * <p>All instances in a build share one Cassandra process, which ends with the build. Thread-safe.
 */
public final class CassandraServer extends ServerExtension {
  static final String DATACENTER = "datacenter1";

  private final String keyspace = "test_" + UUID.randomUUID().toString().replace("-", "");
  private @Nullable InetSocketAddress address;

  private CassandraServer() {}

  /** Returns a server that starts on first use. */
  public static CassandraServer create() {
    return new CassandraServer();
  }

  /** Starts the build's Cassandra unless it runs, and creates the keyspace. Idempotent. */
  @Override
  public void start() {
    contactPoint();
  }

  /** Returns the address for a driver. Starts the server if necessary. */
  public synchronized InetSocketAddress contactPoint() {
    if (address == null) {
      InetSocketAddress found = BuildDatabase.findOrStart();
      CqlStatement.execute(
          found,
          "CREATE KEYSPACE IF NOT EXISTS "
              + keyspace
              + " WITH replication = {'class': 'NetworkTopologyStrategy', '"
              + DATACENTER
              + "': 1}");
      address = found;
    }
    return address;
  }

  /** Returns the name that a driver needs as its local data centre. */
  public String localDatacenter() {
    return DATACENTER;
  }

  /** Returns the name of this instance's own keyspace. Starts the server if necessary. */
  public String keyspace() {
    start();
    return keyspace;
  }

  /** Drops the keyspace. Cassandra keeps running for the build's other tests. */
  @Override
  public synchronized void close() {
    InetSocketAddress running = address;
    address = null;
    if (running != null) {
      CqlStatement.execute(running, "DROP KEYSPACE IF EXISTS " + keyspace);
    }
  }
}
