package dev.weir.node.embedded;

import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.CONNECTION_INIT_QUERY_TIMEOUT;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.CONTROL_CONNECTION_TIMEOUT;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.METADATA_SCHEMA_ENABLED;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.METADATA_SCHEMA_REFRESHED_KEYSPACES;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.METADATA_SCHEMA_REQUEST_TIMEOUT;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.METADATA_SCHEMA_WINDOW;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.NETTY_DAEMON;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.NETTY_IO_SHUTDOWN_QUIET_PERIOD;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.REQUEST_LOG_WARNINGS;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.REQUEST_TIMEOUT;
import static com.datastax.oss.driver.api.core.config.DefaultDriverOption.SESSION_LEAK_THRESHOLD;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.CqlSessionBuilder;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.config.ProgrammaticDriverConfigLoaderBuilder;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;

/**
 * Driver sessions for tests that judge no timeout. They outlast a pause of the machine, and wait
 * neither after a schema change nor when they close.
 */
public final class TestSessions {
  private static final Duration TIMEOUT = Duration.ofMinutes(3);

  private TestSessions() {}

  /** Like {@link #at}, for the {@link SharedCassandra}. */
  public static CqlSessionBuilder atSharedDatabase(String... keyspaces) {
    return at(SharedCassandra.get().contactPoint(), keyspaces);
  }

  /** Begins a session with the {@link #options}, at a database or an endpoint in {@code eu}. */
  public static CqlSessionBuilder at(InetSocketAddress address, String... keyspaces) {
    return CqlSession.builder()
        .addContactPoint(address)
        .withLocalDatacenter("eu")
        .withConfigLoader(options(keyspaces).build());
  }

  /**
   * Returns the options, for a test that adds its own.
   *
   * @param keyspaces the session loads the schema of these only, because other tests change theirs
   */
  public static ProgrammaticDriverConfigLoaderBuilder options(String... keyspaces) {
    return DriverConfigLoader.programmaticBuilder()
        .withDuration(REQUEST_TIMEOUT, TIMEOUT)
        .withDuration(CONNECTION_INIT_QUERY_TIMEOUT, TIMEOUT)
        .withDuration(CONTROL_CONNECTION_TIMEOUT, TIMEOUT)
        .withDuration(METADATA_SCHEMA_REQUEST_TIMEOUT, TIMEOUT)
        .withDuration(METADATA_SCHEMA_WINDOW, Duration.ofMillis(1))
        .withBoolean(METADATA_SCHEMA_ENABLED, keyspaces.length > 0)
        .withStringList(METADATA_SCHEMA_REFRESHED_KEYSPACES, List.of(keyspaces))
        .withBoolean(REQUEST_LOG_WARNINGS, false)
        .withBoolean(NETTY_DAEMON, true)
        .withInt(NETTY_IO_SHUTDOWN_QUIET_PERIOD, 0)
        .withInt(NETTY_ADMIN_SHUTDOWN_QUIET_PERIOD, 0)
        .withInt(SESSION_LEAK_THRESHOLD, 0);
  }
}
