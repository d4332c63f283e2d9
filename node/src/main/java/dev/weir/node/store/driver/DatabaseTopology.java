package dev.weir.node.store.driver;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.config.DefaultDriverOption;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.cql.Row;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.WeirException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.List;
import java.util.Set;

/**
 * Follows the nodes and the schema of a database in which Weir has no keyspace. It needs only the
 * system tables that every login may read.
 */
public final class DatabaseTopology implements AutoCloseable {
  private static final String LOCAL = "SELECT data_center, partitioner FROM system.local";

  private final CqlSession session;
  private final Row local;

  private DatabaseTopology(CqlSession session) {
    this.session = session;
    try {
      this.local = session.execute(LOCAL).all().getFirst();
    } catch (DriverException e) {
      session.close();
      throw e;
    }
  }

  /**
   * Connects to the contact points' data centre, whichever {@code connection} names. Blocks.
   *
   * @throws WeirException see {@link ConnectErrors#of}
   */
  public static DatabaseTopology open(StoreConnection connection) {
    var contacts = new ContactPointResolver(connection.contactPoints(), InetAddress::getAllByName);
    Set<InetSocketAddress> addresses = contacts.find();
    if (addresses.isEmpty()) {
      throw new WeirException(
              ErrorCode.DATABASE_UNREACHABLE,
              "cannot resolve the host '%s'"
                  .formatted(connection.contactPoints().getFirst().host()))
          .withAdvice("Check the spelling, or use a database node's IP address.");
    }
    CqlSessionBuilder builder =
        StreamZeroGuard.sessionBuilder()
            .addContactPoints(addresses)
            .withConfigLoader(configuration());
    connection
        .login()
        .ifPresent(login -> builder.withAuthCredentials(login.username(), login.password()));
    connection.tls().ifPresent(tls -> builder.withSslEngineFactory(tls.engines()));
    try {
      return new DatabaseTopology(builder.build());
    } catch (DriverException e) {
      throw new ConnectErrors(connection).of(e);
    } catch (IllegalStateException e) {
      throw new WeirException(
              ErrorCode.CONFIG_INVALID, "cannot tell one data centre from " + addresses, e)
          .withAdvice("Use the IP address of one database node.");
    }
  }

  private static DriverConfigLoader configuration() {
    return DriverOptions.forKeyspaces(DriverOptions.USER_KEYSPACES)
        .withString(
            DefaultDriverOption.LOAD_BALANCING_POLICY_CLASS, "DcInferringLoadBalancingPolicy")
        .withString(DefaultDriverOption.REQUEST_CONSISTENCY, "ONE")
        .withDuration(DefaultDriverOption.REQUEST_TIMEOUT, DriverOptions.START_TIMEOUT)
        .withBoolean(DefaultDriverOption.NETTY_DAEMON, true)
        .withInt(DefaultDriverOption.NETTY_IO_SIZE, 1)
        .withInt(DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
        .withInt(DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0)
        .build();
  }

  public String datacenter() {
    return String.valueOf(local.getString("data_center"));
  }

  public String partitioner() {
    return String.valueOf(local.getString("partitioner"));
  }

  /** Returns the session that follows the ring and the schema. */
  public CqlSession session() {
    return session;
  }

  /** Lists the database's nodes in all data centres. Does not block. */
  public List<DatabaseNode> nodes() {
    return DatabaseNode.listOf(session.getMetadata());
  }

  @Override
  public void close() {
    session.close();
  }
}
