package dev.weir.chaos.cql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.embedded.CassandraInstallation;
import dev.weir.node.embedded.TestedDatabase;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * Unmodified drivers and applications get the same answers from two endpoints as from the database.
 * The database is the embedded one, or the user's with {@code -Dweir.database}.
 */
@Tag("long")
@Tag("core")
@Tag("database")
class TransparencyIT {

  private static final String JOINED = "weir_cql_reads_joined_total";
  private static final int CHAT_USERS = 48;
  private static final int READS_PER_USER = 15;

  @TempDir private static Path directory;
  @AutoClose private static Testbed testbed;

  @BeforeAll
  static void start() {
    testbed =
        TestedDatabase.ofUser(System.getProperties())
            .map(Testbed::of)
            .orElseGet(
                () -> Testbed.start(CassandraInstallation.located(), Testbed.TUNING, directory));
    testbed.startNodes(Map.of());
  }

  @ParameterizedTest
  @FieldSource("dev.weir.chaos.cql.Corpus#RUNS")
  void corpus_getsEqualAnswers(Corpus.Run run) throws Exception {
    new Corpus(testbed, directory).assertEqualAnswers(run);
  }

  @Test
  @DisabledIfSystemProperty(
      named = "weir.database",
      matches = ".*",
      disabledReason = "the example creates a keyspace with a fixed name")
  void chatExample_sharesReadsOfAHotChannel_andMissesNoMessage() throws Exception {
    double joined = testbed.metric(JOINED);
    List<String> posted = new CopyOnWriteArrayList<>();
    try (ChatApplication proxied = new ChatApplication(testbed.endpoints().getFirst());
        ChatApplication direct = new ChatApplication(testbed.database().target().address());
        ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor()) {
      List<Future<?>> users = new ArrayList<>();
      for (int user = 0; user < CHAT_USERS; user++) {
        ChatApplication writer = user % 2 == 0 ? direct : proxied;
        int turn = user % READS_PER_USER;
        users.add(
            threads.submit(() -> {
              chat(proxied, writer, turn, posted);
              return null;
            }));
      }
      for (Future<?> user : users) {
        user.get();
      }
      assertThat(proxied.latest().toString()).isEqualTo(direct.latest().toString());
      assertThat(direct.latest().findValuesAsString("content"))
          .hasSize(CHAT_USERS)
          .containsOnly("héllo");
    }
    assertThat(testbed.metric(JOINED)).isGreaterThan(joined);
  }

  /** Polls the channel and posts once. The messages of all users fit on one page. */
  private static void chat(
      ChatApplication reader, ChatApplication writer, int turn, List<String> posted)
      throws IOException, InterruptedException {
    for (int read = 0; read < READS_PER_USER; read++) {
      if (read == turn) {
        posted.add(writer.post("héllo"));
      }
      List<String> missing = new ArrayList<>(posted);
      missing.removeAll(reader.latest().findValuesAsString("message_id"));
      assertThat(missing).as("messages acknowledged before the read, and not in it").isEmpty();
    }
  }
}
