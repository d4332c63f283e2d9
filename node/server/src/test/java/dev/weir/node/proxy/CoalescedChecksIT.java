package dev.weir.node.proxy;

import static dev.weir.node.proxy.TestEndpoint.eventually;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.protocol.internal.Message;
import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.request.AuthResponse;
import com.datastax.oss.protocol.internal.request.Prepare;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.Startup;
import com.datastax.oss.protocol.internal.response.result.Prepared;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.embedded.DatabaseSpec;
import dev.weir.node.embedded.DatabaseTuning;
import dev.weir.node.embedded.EmbeddedCassandra;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.protocol.MessageCodec;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Identical logins and PREPAREs, in front of a database that caches no credentials. */
@Tag("drivers")
class CoalescedChecksIT {
  private static final InetSocketAddress DATABASE = new InetSocketAddress("127.0.28.9", 9042);
  private static final int CROWD = 10;

  @TempDir private static Path directory;
  private static EmbeddedCassandra database;
  private static RawDriver admin;

  /** The watched requests that have reached the database. */
  private final List<Frame> checks = new CopyOnWriteArrayList<>();

  private TestEndpoint weir;

  @BeforeAll
  static void startDatabase() throws IOException {
    DatabaseTuning tuning =
        DatabaseTuning.DEFAULT
            .disposable(384)
            .withYaml("authenticator", "PasswordAuthenticator")
            .withYaml("credentials_validity", "0ms")
            .withYaml("roles_validity", "0ms");
    var member = new CassandraMember("db", DATABASE.getHostString(), "eu", "r1");
    database =
        EmbeddedCassandra.start(
            new DatabaseSpec("checks", List.of(member), directory.resolve("data"), tuning));
    admin = new RawDriver(new Socket(DATABASE.getAddress(), DATABASE.getPort()));
    admin.call(new Startup());
    // The database creates its superuser in the background.
    await()
        .atMost(Duration.ofMinutes(1))
        .until(() -> admin.call(login("cassandra", "cassandra")).opcode() == Opcode.AUTH_SUCCESS);
    for (String keyspace : List.of("one", "two")) {
      for (String statement : TestEndpoint.schema(keyspace)) {
        admin.query(statement);
      }
    }
  }

  @AfterAll
  static void stopDatabase() throws IOException {
    admin.close();
    database.close();
  }

  /** The first login lets the endpoint answer STARTUP and OPTIONS from memory. */
  @BeforeEach
  void start() throws IOException {
    weir = new TestEndpoint(DATABASE, Map.of());
    superuser();
  }

  @AfterEach
  void stop() throws IOException {
    weir.close();
  }

  private static AuthResponse login(String user, String password) {
    return new AuthResponse(UTF_8.encode("\0" + user + "\0" + password));
  }

  private RawDriver started() throws IOException {
    RawDriver driver = weir.open();
    driver.call(new Startup());
    return driver;
  }

  private RawDriver superuser() throws IOException {
    RawDriver driver = started();
    assertThat(driver.call(login("cassandra", "cassandra")).opcode())
        .isEqualTo(Opcode.AUTH_SUCCESS);
    return driver;
  }

  /** Sends a request, and returns when the database's answer is held on its way to the endpoint. */
  private void holdAnswerTo(RawDriver driver, Message request) throws IOException {
    var first = new AtomicBoolean(true);
    weir.relay.intercept((seen, _) -> {
      if (seen.opcode() == request.opcode && checks.add(seen) && first.getAndSet(false)) {
        weir.relay.hold();
      }
      return false;
    });
    driver.send(1, request);
    eventually(() -> !checks.isEmpty());
    weir.relay.awaitHeldAnswer();
  }

  /** Returns when the endpoint has the request. */
  private static RawDriver waiting(RawDriver driver, Message request) throws IOException {
    driver.send(1, request);
    driver.sync();
    return driver;
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {"changed | ALTER ROLE changed WITH PASSWORD = 'new'", "gone | DROP ROLE gone"})
  void loginAfterAChange_doesNotGetTheRunningChecksAnswer(String role, String change)
      throws IOException {
    admin.query("CREATE ROLE %s WITH LOGIN = true AND PASSWORD = 'old'".formatted(role));
    RawDriver early = started();
    holdAnswerTo(early, login(role, "old"));
    // Cassandra changes a role's password at most once in 5 s.
    eventually(() -> admin.call(new Query(change)).opcode() == Opcode.RESULT);
    List<RawDriver> later = new ArrayList<>();
    while (later.size() < CROWD) {
      later.add(waiting(started(), login(role, "old")));
    }
    weir.relay.release();

    assertThat(early.receive().opcode()).isEqualTo(Opcode.AUTH_SUCCESS);
    for (RawDriver driver : later) {
      assertThat(driver.receive().errorCode()).isEqualTo(ErrorCode.AUTH_ERROR);
    }
    assertThat(checks).hasSize(2);
  }

  @Test
  void logins_coalesceOnlyWithTheSameCredentials_andNotForADriverThatHasLeft() throws IOException {
    admin.query("CREATE ROLE app WITH LOGIN = true AND PASSWORD = 'right'");
    holdAnswerTo(started(), login("app", "right"));
    List<RawDriver> right = new ArrayList<>();
    while (right.size() < CROWD) {
      right.add(waiting(started(), login("app", "right")));
    }
    List<RawDriver> wrong = new ArrayList<>();
    while (wrong.size() < 2 * CROWD) {
      wrong.add(waiting(started(), login("app", "guess " + wrong.size())));
    }
    long connected = weir.metric("connections");
    wrong.removeLast().disconnect();
    eventually(() -> weir.metric("connections") < connected);
    weir.relay.release();

    for (RawDriver driver : wrong) {
      assertThat(driver.receive().errorCode()).isEqualTo(ErrorCode.AUTH_ERROR);
    }
    for (RawDriver driver : right) {
      assertThat(driver.receive().opcode()).isEqualTo(Opcode.AUTH_SUCCESS);
    }
    assertThat(checks).hasSize(2 + wrong.size());
    assertThat(RawDriver.cell(right.getLast().query("SELECT v FROM one.t WHERE k = 1")))
        .isEqualTo("one");
  }

  @Test
  void loginWithAnOptionThatTheDatabaseRefuses_followsNoOther() throws IOException {
    holdAnswerTo(started(), login("cassandra", "cassandra"));
    RawDriver usual = waiting(started(), login("cassandra", "cassandra"));
    RawDriver odd = weir.open();
    odd.call(new Startup(Map.of("CQL_VERSION", "1.0.0")));
    waiting(odd, login("cassandra", "cassandra"));
    weir.relay.release();

    assertThat(usual.receive().opcode()).isEqualTo(Opcode.AUTH_SUCCESS);
    assertThat(odd.receive().errorText()).contains("CQL version");
  }

  @Test
  void prepareAfterADrop_doesNotGetTheRunningChecksAnswer() throws IOException {
    admin.query("CREATE TABLE one.dropped (k int PRIMARY KEY)");
    var prepare = new Prepare("SELECT k FROM one.dropped");
    List<RawDriver> later = new ArrayList<>();
    while (later.size() < CROWD) {
      later.add(superuser());
    }
    RawDriver early = superuser();
    holdAnswerTo(early, prepare);
    admin.query("DROP TABLE one.dropped");
    for (RawDriver driver : later) {
      waiting(driver, prepare);
    }
    weir.relay.release();

    assertThat(early.receive().opcode()).isEqualTo(Opcode.RESULT);
    for (RawDriver driver : later) {
      assertThat(driver.receive().errorCode()).isEqualTo(ErrorCode.INVALID);
    }
    assertThat(checks).hasSize(2);
  }

  @Test
  void prepares_coalesceOnlyInOneKeyspace() throws IOException {
    var prepare = new Prepare("SELECT v FROM t WHERE k = 1");
    List<String> keyspaces = List.of("one", "one", "two", "two", "two", "one");
    List<RawDriver> drivers = new ArrayList<>();
    for (String keyspace : keyspaces) {
      drivers.add(superuser());
      drivers.getLast().query("USE " + keyspace);
    }
    holdAnswerTo(drivers.getFirst(), prepare);
    for (RawDriver driver : drivers.subList(1, drivers.size())) {
      waiting(driver, prepare);
    }
    weir.relay.release();

    for (int i = 0; i < drivers.size(); i++) {
      var answer = MessageCodec.decode(drivers.get(i).receive(), Prepared.class);
      assertThat(answer.resultMetadata.columnSpecs.getFirst().ksName).isEqualTo(keyspaces.get(i));
    }
  }
}
