package dev.weir.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.datastax.oss.driver.api.core.CqlSession;
import dev.weir.chaos.cluster.cqlproxy.LostAnswerProxy;
import dev.weir.drivers.SafeWrites.Outcome;
import dev.weir.node.TestAddresses;
import dev.weir.node.embedded.CassandraInstallation;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Gatherers;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the example of {@code docs/drivers/errors.md} against each kind of error. */
@Tag("drivers")
class HandleErrorsIT {

  private static final String ADD =
      "UPDATE chat.counts SET n = n + 1 WHERE channel = ? AND writer = ?";
  private static final Set<String> DOOMED = ConcurrentHashMap.newKeySet();

  @TempDir private static Path directory;
  private static LostAnswerProxy proxy;
  private static Testbed testbed;
  private static CqlSession session;

  @BeforeAll
  static void start() {
    CassandraMember member = Testbed.member(1, "eu").advertising(TestAddresses.host());
    var listen = new InetSocketAddress(Testbed.advertised(member).host(), member.cqlPort());
    proxy = new LostAnswerProxy(listen, member.contactPoint(), DOOMED);
    testbed =
        Testbed.start(
            CassandraInstallation.located(),
            new DatabaseSpec("handle-errors", List.of(member), directory, Testbed.TUNING));
    testbed.database().createKeyspace("chat");
    testbed.database().changeSchema(DriverLoad.TABLE);
    testbed.startNodes(
        Map.of(
            "cql.rules",
            "--table chat.counts --partition 2 --block;"
                + " --table chat.counts --partition 3 --limit 1;"
                + " --table chat.counts --partition 3 --caller-timeout 100ms"));
    var endpoint = testbed.endpoints().getFirst();
    session =
        CqlSession.builder()
            .addContactPoint(new InetSocketAddress(endpoint.host(), endpoint.port()))
            .withLocalDatacenter("eu")
            .build();
  }

  @AfterAll
  static void stop() {
    try (var _ = proxy;
        var _ = testbed) {
      session.close();
    }
  }

  private static Outcome add(int channel, String writer) {
    try {
      return SafeWrites.write(
          session, session.prepare(ADD).bind(channel, writer).setTimeout(Duration.ofSeconds(30)));
    } catch (InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }

  private static long countOf(int channel) {
    return session
        .execute("SELECT sum(n) FROM chat.counts WHERE channel IN (?, 0)", channel)
        .one()
        .getLong(0);
  }

  @Test
  void page_showsThisCode() throws Exception {
    Path source = Path.of("src/test/java/dev/weir/drivers/SafeWrites.java");
    String example = Files.readString(source).replaceFirst("package .*\n\n", "");
    assertThat(Files.readString(DriverProcess.HOME.resolve("docs/drivers/errors.md")))
        .contains(example);
  }

  @Test
  void lostAnswer_isUnknown_andNotRepeated() {
    DOOMED.add("doomed");
    assertThat(add(1, "doomed")).isEqualTo(Outcome.UNKNOWN);
    assertThat(countOf(1)).isOne();
  }

  @Test
  void blockedWrite_isThrown() {
    assertThatThrownBy(() -> add(2, "blocked")).hasMessageContaining("Weir: blocked by rule");
  }

  @Test
  void refusedWrites_areRepeated_andCountOnce() {
    List<Outcome> outcomes =
        IntStream.range(0, 500)
            .boxed()
            .gather(Gatherers.mapConcurrent(500, _ -> add(3, "crowd")))
            .toList();

    assertThat(testbed.metric("weir_cql_refused_total")).isGreaterThan(1);
    assertThat(outcomes).doesNotContain(Outcome.UNKNOWN).contains(Outcome.APPLIED);
    assertThat(countOf(3)).isEqualTo(outcomes.stream().filter(Outcome.APPLIED::equals).count());
  }
}
