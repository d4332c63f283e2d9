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
import org.junit.jupiter.api.parallel.ResourceLock;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The current client works with the nodes of each release, in each storage format.
 *
 * <p>A release's folder has the node's jar and the names of its libraries, which {@link
 * OlderLibraries} locates.
 */
@Tag("releases")
@Tag("core")
@ResourceLock("OlderDatabase")
class OlderNodeIT {

  /** The program needs an empty channel, and {@link UpgradeIT} uses the low numbers. */
  private static final long PROGRAM_CHANNEL = 7_000_001;

  private static final long TRACED_CHANNEL = 7_000_007;

  @ParameterizedTest
  @MethodSource("dev.weir.chaos.promises.OlderData#all")
  void todaysClient_isAnsweredRight(OlderData data, @TempDir Path directory) throws Exception {
    String database = OlderDatabase.of(data.release()).database();
    Path log = directory.resolve("node.log");
    try (OlderNode node = OlderNode.start(data.release(), database, log, data.emptyKeyspace())) {
      OlderProgram.run(node.contact(), PROGRAM_CHANNEL);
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
