package dev.weir.distribution;

import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.config.DriverConfigLoader;
import com.datastax.oss.driver.api.core.config.OptionsMap;
import com.datastax.oss.driver.api.core.config.TypedDriverOption;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import dev.weir.node.embedded.DatabaseTuning;
import dev.weir.node.embedded.EmbeddedCassandra;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/** One Cassandra for all tests of this module. JUnit closes it after the last. */
final class SharedDatabase implements BeforeAllCallback {
  static final String HOST = "127.0.41.1";

  @Override
  public void beforeAll(ExtensionContext context) {
    context
        .getRoot()
        .getStore(ExtensionContext.Namespace.GLOBAL)
        .computeIfAbsent(SharedDatabase.class, _ -> start());
  }

  /** Opens a session at the HOST:PORT of the database, or of an endpoint in front of it. */
  static CqlSession connect(String address) {
    OptionsMap options = OptionsMap.driverDefaults();
    options.put(TypedDriverOption.CONTACT_POINTS, List.of(address));
    options.put(TypedDriverOption.LOAD_BALANCING_LOCAL_DATACENTER, "eu");
    options.put(TypedDriverOption.METADATA_SCHEMA_ENABLED, false);
    options.put(TypedDriverOption.CONNECTION_INIT_QUERY_TIMEOUT, InstalledNode.PATIENCE);
    options.put(TypedDriverOption.CONTROL_CONNECTION_TIMEOUT, InstalledNode.PATIENCE);
    options.put(TypedDriverOption.REQUEST_TIMEOUT, InstalledNode.PATIENCE);
    return CqlSession.builder().withConfigLoader(DriverConfigLoader.fromMap(options)).build();
  }

  private static EmbeddedCassandra start() {
    Path data = BuiltFiles.TARGET.resolve("database");
    Command.of("rm", "-rf", data).run();
    return EmbeddedCassandra.start(
        new DatabaseSpec("weir", List.of(new CassandraMember("db", HOST, "eu", "r1")), data)
            .with(DatabaseTuning.DEFAULT.disposable(384).withStartLimit(InstalledNode.PATIENCE)));
  }
}
