package dev.weir.node.proxy.config;

import com.sun.management.UnixOperatingSystemMXBean;
import java.lang.management.ManagementFactory;
import java.util.Optional;

/**
 * The most connections of an endpoint. Unless the operator sets a limit, each kind of connection
 * gets a part of the process's files and of its heap.
 *
 * @param setDrivers {@code cql.connections}
 * @param setDatabase {@code cql.database-connections}
 */
public record ConnectionLimits(
    Optional<Integer> setDrivers, Optional<Integer> setDatabase, long files, long heapBytes) {

  /** The heap that an idle connection takes. */
  private static final int PLAINTEXT_BYTES = 6 * 1024;

  private static final int TLS_BYTES = 16 * 1024;

  /** A lane has a connection for each login and keyspace. */
  private static final int PER_LANE = 8;

  /** A small database can still have hundreds of logins and keyspaces. */
  private static final int LEAST_TO_DATABASE = 8_192;

  static ConnectionLimits ofThisProcess(Optional<Integer> drivers, Optional<Integer> database) {
    long files =
        ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean unix
            ? unix.getMaxFileDescriptorCount()
            : -1;
    return new ConnectionLimits(
        drivers, database, files < 0 ? Long.MAX_VALUE : files, Runtime.getRuntime().maxMemory());
  }

  public int drivers(boolean tls) {
    return setDrivers.orElse(within(files / 2, heapBytes / 4, tls));
  }

  public int peers() {
    return within(files / 16, heapBytes / 16, true);
  }

  /** A lane is a ScyllaDB shard, or one of several connections to a Cassandra node. */
  public int database(int lanes, boolean tls) {
    int wanted = Math.max(LEAST_TO_DATABASE, PER_LANE * lanes);
    return setDatabase.orElse(Math.min(wanted, within(files / 4, heapBytes / 4, tls)));
  }

  private static int within(long files, long bytes, boolean tls) {
    long fitting = Math.min(files, bytes / (tls ? TLS_BYTES : PLAINTEXT_BYTES));
    return Math.clamp(fitting, 1, Integer.MAX_VALUE);
  }
}
