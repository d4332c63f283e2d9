package dev.weir.chaos.promises;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.TraceContext;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The current client works with the nodes of each release.
 *
 * <p>A release's folder has the node's jar and the names of its libraries, which {@link
 * OlderLibraries} locates.
 */
@Tag("long")
class OlderNodeIT {

  private static final long TRACED_CHANNEL = 7_000_007;

  @ParameterizedTest
  @MethodSource("dev.weir.chaos.promises.OlderRelease#all")
  void todaysClient_isAnsweredRight(OlderRelease release, @TempDir Path directory)
      throws Exception {
    String database = OlderDatabase.of(release).database();
    try (OlderNode node = OlderNode.start(release, database, directory.resolve("node.log"))) {
      OlderProgram.run(node.contact(), 1);
      assertSkipsTraceContexts(node.contact());
    }
  }

  private static void assertSkipsTraceContexts(String contact) {
    ClientConfig config = ClientConfig.of(contact).withTrace(new TraceContext(1, 2, 3)::toString);
    try (WeirClient weir = WeirClient.connect(config)) {
      MessageId id = weir.channel(TRACED_CHANNEL).append(7, "traced");
      assertThat(weir.channel(TRACED_CHANNEL).latest(1).messages())
          .extracting(Message::id)
          .containsExactly(id);
    }
  }
}
