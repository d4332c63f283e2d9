package dev.weir.chaos.promises;

import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The current client works with the nodes of each release.
 *
 * <p>A release's folder has the node's jar and the names of its libraries, which {@link
 * OlderLibraries} locates.
 */
class OlderNodeIT {

  @ParameterizedTest
  @MethodSource("dev.weir.chaos.promises.OlderRelease#all")
  void todaysClient_isAnsweredRight(OlderRelease release, @TempDir Path directory)
      throws Exception {
    String database = OlderDatabase.of(release).database();
    try (OlderNode node = OlderNode.start(release, database, directory.resolve("node.log"))) {
      OlderProgram.run(node.contact(), 1);
    }
  }
}
