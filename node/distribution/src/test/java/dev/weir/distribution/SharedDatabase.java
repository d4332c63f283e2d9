package dev.weir.distribution;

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

  private static EmbeddedCassandra start() {
    Path data = BuiltFiles.TARGET.resolve("database");
    Command.of("rm", "-rf", data).run();
    return EmbeddedCassandra.start(
        new DatabaseSpec("weir", List.of(new CassandraMember("db", HOST, "eu", "r1")), data)
            .with(DatabaseTuning.DEFAULT.disposable(384).withStartLimit(InstalledNode.PATIENCE)));
  }
}
