package dev.weir.node.proxy;

import static dev.weir.node.proxy.RawDriver.cell;
import static dev.weir.node.proxy.TestEndpoint.direct;
import static dev.weir.node.proxy.TestEndpoint.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.request.Execute;
import com.datastax.oss.protocol.internal.request.Options;
import com.datastax.oss.protocol.internal.request.Startup;
import com.datastax.oss.protocol.internal.response.result.Rows;
import dev.weir.client.tls.Tls;
import dev.weir.node.foundation.auth.TestCertificateAuthority;
import dev.weir.node.proxy.protocol.ErrorFrames;
import dev.weir.node.proxy.protocol.ForwardFrames;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.protocol.MessageCodec;
import dev.weir.node.proxy.rules.Action;
import dev.weir.node.proxy.rules.Target;
import dev.weir.node.proxy.schema.Schema;
import dev.weir.node.proxy.upstream.PeerPools;
import dev.weir.node.region.ownership.route.OwnerRouting.RouteOutcome;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import javax.net.SocketFactory;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two endpoints in front of a real database. The entry reaches the owner through a relay. */
@Tag("drivers")
@Tag("core")
class CqlForwardingIT {
  private static final String READ = "SELECT v FROM hop.t WHERE k = ?";

  @TempDir private Path directory;
  private TestEndpoint owner;
  private TestEndpoint entry;
  private DatabaseRelay link;
  private RawDriver driver;
  private Execute read;

  @BeforeAll
  static void createTables() throws IOException {
    TestEndpoint.createWithCounters("hop");
  }

  private static ByteBuffer key(int value) {
    return ByteBuffer.allocate(Integer.BYTES).putInt(0, value);
  }

  private void start(
      Map<String, String> ofOwner, Map<String, String> ofEntry, SocketFactory sockets, String host)
      throws IOException {
    owner = new TestEndpoint(ofOwner);
    connectEntry(ofEntry, sockets, host);
  }

  private void connectEntry(Map<String, String> ofEntry, SocketFactory sockets, String host)
      throws IOException {
    entry = new TestEndpoint(ofEntry);
    link = new DatabaseRelay(owner.socket());
    entry.peers.add(PeerPools.node(TestEndpoint.OWNER, host, link.address()));
    driver = entry.open(sockets);
    driver.call(new Startup(Map.of("CQL_VERSION", "3.0.0", "APPLICATION_NAME", "shop")));
    read = driver.prepare(READ, key(1));
  }

  private void start(Map<String, String> ofOwner) throws IOException {
    start(ofOwner, Map.of(), SocketFactory.getDefault(), "127.0.0.1");
  }

  private void startLinked(Map<String, String> ofOwner) throws IOException {
    start(ofOwner);
    eventually(this::hops);
  }

  private boolean hops() throws IOException {
    assertThat(cell(driver.call(read))).isEqualTo("hop");
    return entry.routes.getLast() == RouteOutcome.SENT_ON;
  }

  private void sendToOwner(int stream, Execute request) throws IOException {
    long before = owner.metric("requests");
    driver.send(stream, request);
    eventually(() -> owner.metric("requests") > before);
  }

  @AfterEach
  void stop() throws IOException {
    link.close();
    entry.close();
    owner.close();
  }

  @Test
  void ownerWithAllDriversPermitsTaken_stillServesItsPeer() throws IOException {
    owner = new TestEndpoint(Map.of("cql.connections", "1"));
    owner.connect();
    assertThat(owner.open().call(new Startup()).errorText()).contains("cql.connections");
    connectEntry(Map.of(), SocketFactory.getDefault(), "127.0.0.1");

    eventually(this::hops);
    assertThat(owner.metric("drivers")).isOne();
  }

  @Test
  void hop_depositsOnceInTheEntryNodesBudget() throws IOException {
    startLinked(Map.of());
    long before = entry.retries.firstTries();

    assertThat(hops()).isTrue();

    assertThat(entry.retries.firstTries() - before).isOne();
  }

  @Test
  void owner_reusesNoAnswerForAPeer_andEndsItsOwnAtAPeersWrite() throws IOException {
    startLinked(Map.of());
    owner
        .endpoint
        .rules()
        .set(
            List.of(
                CqlRulesIT.rule(
                    new Target("hop.t", "", "", ""), new Action.MaxAge(Duration.ofSeconds(5)))));
    RawDriver local = owner.connect();
    Execute row = driver.prepare(READ, key(70));
    TestEndpoint.direct("INSERT INTO hop.t (k, v) VALUES (70, 'kept') USING TIMESTAMP 1");
    local.call(row);
    driver.call(row);
    TestEndpoint.direct("INSERT INTO hop.t (k, v) VALUES (70, 'past') USING TIMESTAMP 2");

    assertThat(cell(local.call(row))).isEqualTo("kept");
    assertThat(cell(driver.call(row))).isEqualTo("past");
    driver.call(
        driver.prepare(
            "INSERT INTO hop.t (k, v) VALUES (?, 'through') USING TIMESTAMP 3", key(70)));
    assertThat(cell(local.call(row))).isEqualTo("through");
  }

  @Test
  void readsOfBothNodes_shareTheNextQuery_andCountWhereTheyArrive() throws IOException {
    startLinked(Map.of());
    RawDriver local = owner.connect();
    owner.relay.hold();
    local.send(1, read);
    local.send(2, read);
    local.sync();
    sendToOwner(1, read);
    // Returns when the link's event loop has queued the read.
    sendToOwner(2, new Execute(read.queryId, RawDriver.options(1, 1, key(2))));
    owner.relay.release();

    Frame answer = driver.receive(2).get(1);
    local.receive(2);
    assertThat(cell(answer)).isEqualTo("hop");
    assertThat(answer.flags()).isZero();
    assertThat(entry.metric("reads.joined")).isOne();
    assertThat(owner.metric("reads.joined")).isZero();
    assertThat(owner.metric("reads")).isEqualTo(2);
  }

  @Test
  void forwardedRead_isNotForwardedAgain() throws IOException {
    startLinked(Map.of());
    giveTheOwnerATable();

    assertThat(hops()).isTrue();
    assertThat(owner.routes).containsExactly(RouteOutcome.FOREIGN);
    assertThat(entry.throttledAtOwner).as("the owner's flag for a read").endsWith(true);
  }

  /** Only a node with a range table routes, and flags its answers. */
  private void giveTheOwnerATable() {
    owner.peers.add(
        PeerPools.node(
            TestEndpoint.OWNER,
            "127.0.0.1",
            new InetSocketAddress(entry.address.host(), entry.address.port())));
  }

  @Test
  void crowd_waitsUnderItsOwnName_blocksNoOtherKey_andGetsTheOwnersRefusal() throws IOException {
    startLinked(Map.of("cql.in-flight", "8"));
    Execute write = driver.prepare("UPDATE hop.t SET v = 'x' WHERE k = ?", key(7));
    driver.call(write);
    giveTheOwnerATable();
    entry.routes.clear();
    entry.throttledAtOwner.clear();
    owner.relay.hold();
    for (int stream = 1; stream <= 20; stream++) {
      sendToOwner(stream, write);
    }
    sendToOwner(21, new Execute(write.queryId, RawDriver.options(1, 1, key(8))));
    eventually(() -> !RawDriver.rows(direct("SELECT v FROM hop.t WHERE k = 8")).isEmpty());

    // Each step brings a heartbeat, which the owner answers.
    for (int step = 0; step < 5; step++) {
      long before = owner.metric("requests");
      eventually(() -> {
        entry.pass(Duration.ofMillis(50));
        return owner.metric("requests") > before;
      });
    }
    owner.pass(Duration.ofMillis(1_990));
    assertThat(driver.receive())
        .matches(ErrorFrames::isShed)
        .matches(refusal -> !ForwardFrames.isThrottled(refusal));
    assertThat(entry.throttledAtOwner)
        .as("a refusal keeps the writes forwarded")
        .containsOnly(true);
    assertThat(owner.admission.throttleReports().getFirst().callers())
        .containsOnlyKeys("127.0.0.1 (shop)");
    owner.relay.release();
    driver.receive(20);
    assertThat(entry.routes).containsOnly(RouteOutcome.SENT_ON);
  }

  @Test
  void writesThatQueuedBeforeTheLogin_moveToTheOwner_andRunOnce() throws IOException {
    startUnlinked();
    Execute add = driver.prepare("UPDATE hop.c SET n = n + 1 WHERE k = ?", key(4));
    driver.call(add);
    queueAtTheEntry(Collections.nCopies(40, add));
    int queued = entry.admission.waiting();
    int probes = logInAtTheOwner();
    entry.relay.release();

    assertThat(driver.receive(40 + probes).values())
        .allMatch(answer -> answer.opcode() == Opcode.RESULT);
    assertThat(Collections.frequency(entry.routes, RouteOutcome.SENT_ON)).isGreaterThan(queued);
    Frame count = direct("SELECT n FROM hop.c WHERE k = 4");
    assertThat(RawDriver.rows(count).getFirst().getFirst().getLong()).isEqualTo(41);
  }

  @Test
  void readThatMoves_takesWaitingReadsAlong_andNoLaterOne() throws IOException {
    startUnlinked();
    direct("INSERT INTO hop.t (k, v) VALUES (71, 'old') USING TIMESTAMP 1");
    int last = TestEndpoint.PERMITS + 1;
    List<Execute> reads = new ArrayList<>();
    for (int limit = 1; limit <= last; limit++) {
      reads.add(driver.prepare(READ + " LIMIT " + limit, key(71)));
      driver.call(reads.getLast());
    }
    owner.connect().prepare(READ + " LIMIT " + last, key(71));
    queueAtTheEntry(reads);
    driver.send(last + 1, reads.getLast());
    int probes = logInAtTheOwner();
    owner.relay.hold();
    entry.relay.release();
    owner.relay.awaitHeldAnswer();

    direct("INSERT INTO hop.t (k, v) VALUES (71, 'new') USING TIMESTAMP 2");
    long before = entry.metric("requests");
    driver.send(last + 2, reads.getLast());
    driver.send(last + 3, Options.INSTANCE);
    eventually(() -> entry.metric("requests") == before + 2);
    owner.relay.release();

    Map<Integer, Frame> answers = driver.receive(last + 3 + probes);
    assertThat(cell(answers.get(last))).isEqualTo("old");
    assertThat(cell(answers.get(last + 1))).isEqualTo("old");
    assertThat(cell(answers.get(last + 2))).isEqualTo("new");
  }

  private void startUnlinked() throws IOException {
    start(Map.of());
    link.hold();
    assertThat(hops()).isFalse();
  }

  private void queueAtTheEntry(List<Execute> requests) throws IOException {
    entry.throttlesCrowds = true;
    entry.relay.hold();
    for (int i = 0; i < requests.size(); i++) {
      driver.send(1 + i, requests.get(i));
    }
    eventually(() -> entry.admission.count() + entry.admission.waiting() == requests.size());
    assertThat(entry.admission.waiting()).isPositive();
  }

  /** Reads other partitions until the owner serves one, and returns the number of these reads. */
  private int logInAtTheOwner() {
    entry.routes.clear();
    link.release();
    var probes = new AtomicInteger();
    eventually(() -> {
      int number = 100 + probes.getAndIncrement();
      driver.send(number, new Execute(read.queryId, RawDriver.options(1, 1, key(number))));
      eventually(() -> entry.routes.size() == probes.get());
      return entry.routes.contains(RouteOutcome.SENT_ON);
    });
    return probes.get();
  }

  @Test
  void forwardedWrite_bringsItsDriversTimeout() throws IOException {
    startLinked(Map.of());

    driver.call(driver.prepare("UPDATE hop.t SET v = 'hop' WHERE k = ?", key(1)));

    assertThat(Duration.ofNanos(owner.latest.leftNanos(owner.nanos.get()))).hasSeconds(2);
  }

  @Test
  void writeThatMayHaveLainInAPausedOwnersSocket_runsAtItsOwnNode() throws IOException {
    startLinked(Map.of());
    Execute write = driver.prepare("UPDATE hop.t SET v = 'hop' WHERE k = ?", key(1));
    driver.call(write);

    owner.pass(Duration.ofSeconds(3));

    assertThat(driver.call(write).opcode()).isEqualTo(Opcode.RESULT);
    assertThat(entry.routes.getLast()).isEqualTo(RouteOutcome.FALLEN_BACK);
  }

  @Test
  void frozenOwner_costsNoRead_andIsReadmitted() throws IOException {
    startLinked(Map.of());
    link.hold();
    sendToOwner(1, read);
    eventually(() -> {
      entry.pass(Duration.ofMillis(20));
      return entry.routes.getLast() == RouteOutcome.FALLEN_BACK;
    });

    assertThat(cell(driver.receive())).isEqualTo("hop");
    assertThat(hops()).isFalse();
    link.release();
    eventually(this::hops);
  }

  @ParameterizedTest
  @ValueSource(booleans = {true, false})
  void lostWrite_isNotRepeated_andClosesTheDriversConnection(boolean onLink) throws IOException {
    startLinked(Map.of());
    int row = onLink ? 1 : 2;
    Execute add = driver.prepare("UPDATE hop.c SET n = n + 1 WHERE k = ?", key(row));
    driver.call(add);
    DatabaseRelay failing = onLink ? link : owner.relay;
    failing.hold();
    driver.send(1, add);
    failing.awaitHeldAnswer();
    failing.cut();

    driver.awaitClosed();
    assertThat(
            RawDriver.rows(direct("SELECT n FROM hop.c WHERE k = " + row))
                .getFirst()
                .getFirst()
                .getLong())
        .isEqualTo(2);
  }

  @Test
  void ownerWithoutDatabase_costsNoRead_andIsReadmitted() throws IOException {
    startLinked(Map.of("cql.request-timeout", "1h"));
    owner.relay.hold();
    sendToOwner(1, read);
    eventually(() -> {
      owner.pass(Duration.ofMillis(20));
      return entry.routes.getLast() == RouteOutcome.FALLEN_BACK;
    });

    assertThat(cell(driver.receive())).isEqualTo("hop");
    assertThat(hops()).isFalse();
    owner.relay.release();
    eventually(this::hops);
  }

  @Test
  void writeThatTheOwnerHolds_andNoTimestampOrders_endsWithItsDriver() throws IOException {
    startLinked(Map.of());
    entry.schema = Schema.UNKNOWN;
    Execute add = driver.prepare("UPDATE hop.c SET n = n + 1 WHERE k = ?", key(3));
    driver.call(add);
    owner.relay.hold();
    for (int stream = 1; stream <= 40; stream++) {
      driver.send(stream, add);
    }
    eventually(() -> owner.admission.count() + owner.admission.waiting() == 40);
    int sent = owner.admission.count();
    long frames = owner.metric("requests");
    driver.disconnect();
    eventually(() -> owner.metric("requests") >= frames + 40);
    owner.relay.release();

    eventually(() -> entry.metric("connections") == 0);
    Frame count = direct("SELECT n FROM hop.c WHERE k = 3");
    assertThat(RawDriver.rows(count).getFirst().getFirst().getLong())
        .isEqualTo(1 + sent)
        .isLessThan(40);
  }

  @Test
  void writeAboveTheOwnersLimit_runsAtItsOwnNode() throws IOException {
    startLinked(Map.of("cql.request-size", "1"));
    Execute large =
        driver.prepare("UPDATE hop.t SET v = ? WHERE k = ?", ByteBuffer.allocate(1 << 20), key(10));

    assertThat(driver.call(large).errorText()).isEmpty();
    assertThat(entry.routes.getLast()).isEqualTo(RouteOutcome.FALLEN_BACK);
  }

  @Test
  void keyspaceAndAlter_surviveForwarding() throws IOException {
    startLinked(Map.of());
    direct(TestEndpoint.schema("hop_altered"));
    driver.query("USE hop_altered");
    String text = "SELECT * FROM t WHERE k = ?";
    Execute all = driver.prepare(text, key(1));
    eventually(() ->
        RawDriver.rows(driver.call(all)).getFirst().size() == 2
            && entry.routes.getLast() == RouteOutcome.SENT_ON);

    direct("ALTER TABLE hop_altered.t ADD a int");

    assertThat(driver.call(all).errorCode()).isEqualTo(ErrorCode.UNPREPARED);
    Rows rows = MessageCodec.decode(driver.call(driver.prepare(text, key(1))), Rows.class);
    assertThat(rows.getMetadata().columnSpecs).hasSize(3);
    assertThat(entry.routes.getLast()).isEqualTo(RouteOutcome.SENT_ON);
  }

  @Test
  void ownerThatOffersNoHop_getsOnlyOptions() throws IOException {
    start(Map.of("cql.protect", "off"));

    eventually(() -> !hops() && owner.metric("requests") >= 2);
    assertThat(entry.routes).containsOnly(RouteOutcome.FALLEN_BACK);
    assertThat(owner.metric("database.connections")).isZero();
  }

  @Test
  void stoppedOwner_costsNoRequest() throws IOException {
    startLinked(Map.of());
    owner.relay.hold();
    sendToOwner(1, new Execute(read.queryId, RawDriver.options(1, 1, key(2))));
    owner.relay.awaitHeldAnswer();
    owner.endpoint.drain(Duration.ZERO);
    Execute write = driver.prepare("UPDATE hop.t SET v = 'x' WHERE k = ?", key(9));

    assertThat(driver.call(write).opcode()).isEqualTo(Opcode.RESULT);
    assertThat(entry.routes.getLast()).isEqualTo(RouteOutcome.FALLEN_BACK);
    owner.relay.release();
    assertThat(driver.receive().opcode()).isEqualTo(Opcode.RESULT);
  }

  @Test
  void onlyANodesCertificate_marksAForwardingConnection() throws IOException {
    SocketFactory ofDriver = startSecured("127.0.0.1");
    var marked = new Startup(Map.of("CQL_VERSION", "3.0.0", ForwardFrames.OPTION, ""));

    eventually(this::hops);
    assertThat(owner.open(ofDriver).call(marked).errorText()).contains("a node's certificate");
    var named = (SSLSocket) ofDriver.createSocket(owner.address.host(), owner.address.port());
    SSLParameters parameters = named.getSSLParameters();
    parameters.setServerNames(List.of(new SNIHostName("hop.weir.invalid")));
    named.setSSLParameters(parameters);
    try (var other = new RawDriver(named)) {
      assertThat(other.call(marked).errorText()).contains("a node's certificate");
    }
  }

  @Test
  void ownerWithAnotherHostsCertificate_getsNoLogin() throws IOException {
    startSecured("other.invalid");
    link.hold();
    assertThat(hops()).isFalse();
    link.awaitHeldAnswer();
    link.release();

    eventually(() -> link.connections() == 0);
    assertThat(owner.metric("requests")).isZero();
  }

  @Test
  void revokedOwner_losesItsConnections_andGetsNoFurtherLogin() throws IOException {
    startSecured("127.0.0.1");
    eventually(this::hops);

    Files.writeString(directory.resolve("revoked"), "CN=node");
    entry.security.authenticator().refresh();

    eventually(() -> link.connections() == 0);
    long before = owner.metric("requests");
    link.hold();
    eventually(() -> {
      entry.pass(Duration.ofSeconds(1));
      return !hops() && link.connections() > 0;
    });
    link.awaitHeldAnswer();
    link.release();
    eventually(() -> link.connections() == 0);
    assertThat(owner.metric("requests")).isEqualTo(before);
  }

  /** The owner reloads its files first, while a write is on its way there. */
  @Test
  void ownerThatDistrustsAPeer_runsNoneOfItsWrites_andLosesNone() throws IOException {
    startSecured("127.0.0.1");
    eventually(this::hops);
    Execute write = driver.prepare("UPDATE hop.c SET n = n + 1 WHERE k = ?", key(71));

    Files.writeString(directory.resolve("revoked"), "CN=node");
    owner.security.authenticator().refresh();
    long sent = 0;
    do {
      assertThat(driver.call(write).opcode()).isEqualTo(Opcode.RESULT);
      sent++;
    } while (link.connections() > 0);

    assertThat(entry.routes).contains(RouteOutcome.FALLEN_BACK);
    var counted = RawDriver.rows(TestEndpoint.direct("SELECT n FROM hop.c WHERE k = 71"));
    assertThat(counted.getFirst().getFirst().getLong()).isEqualTo(sent);
  }

  /** Returns the sockets of a driver, whose certificate has an authority of its own. */
  private SocketFactory startSecured(String ownersHost) throws IOException {
    var nodes = new TestCertificateAuthority(directory, "nodes");
    var drivers = new TestCertificateAuthority(directory, "drivers");
    var ofDriver = drivers.issue("driver", true);
    var settings = new HashMap<>(TestEndpoint.secured(nodes, drivers));
    settings.put("auth.revoked", Files.createFile(directory.resolve("revoked")).toString());
    Tls tls =
        Tls.trusting(nodes.certificate()).withCertificate(ofDriver.certificate(), ofDriver.key());
    tls.refresh();
    start(settings, settings, tls.context().getSocketFactory(), ownersHost);
    return tls.context().getSocketFactory();
  }
}
