package dev.weir.node.proxy;

import static dev.weir.node.proxy.RawDriver.cell;
import static dev.weir.node.proxy.TestEndpoint.direct;
import static dev.weir.node.proxy.TestEndpoint.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.EventType;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.request.Options;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.Register;
import com.datastax.oss.protocol.internal.request.Startup;
import com.datastax.oss.protocol.internal.response.Supported;
import dev.weir.messages.WeirException;
import dev.weir.node.foundation.auth.TestCertificateAuthority;
import dev.weir.node.proxy.protocol.ForwardFrames;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.upstream.PeerPools;
import dev.weir.topology.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The endpoints of two regions in front of one real database, with relays on all three links. */
@Tag("failover")
@Tag("core")
class OtherRegionIT {

  private static final String READ = "SELECT v FROM abroad.t WHERE k = 1";
  private static final String DATACENTER = "SELECT data_center FROM system.local";

  private TestEndpoint near;
  private TestEndpoint far;
  private DatabaseRelay link;

  @BeforeAll
  static void createTables() throws IOException {
    TestEndpoint.createWithCounters("abroad");
  }

  private void start(Map<String, String> ofBoth) throws IOException {
    Map<String, String> settings = new HashMap<>(ofBoth);
    settings.put("database.local-datacenter", "near");
    settings.put("cql.request-timeout", "1h");
    near = new TestEndpoint(settings);
    far = new TestEndpoint(ofBoth);
    link = new DatabaseRelay(far.socket());
    list(near, "eu", link.address());
  }

  private static void list(TestEndpoint at, String datacenter, InetSocketAddress address) {
    at.far.add(
        PeerPools.node(new NodeId("far-" + at.far.size()), "127.0.0.1", address, datacenter));
    at.endpoint.regions().refresh();
  }

  private CompletableFuture<List<List<ByteBuffer>>> query(String cql) {
    return near.endpoint.regions().query(TestEndpoint.FAR, cql, List.of()).toCompletableFuture();
  }

  private static String failureOf(CompletableFuture<?> answer) {
    return answer
        .handle((_, failure) -> failure == null ? "" : WeirException.of(failure).code().name())
        .join();
  }

  @AfterEach
  void stop() throws IOException {
    link.close();
    near.close();
    far.close();
  }

  @Test
  void statement_findsTheLiveEndpoint_whateverItsProtection() throws IOException {
    start(Map.of("cql.protect", "off"));
    near.spare.close();
    list(near, "eu", near.spare.address());

    for (int i = 0; i < 20; i++) {
      assertThat(query(READ).join()).hasSize(1);
    }
    assertThat(failureOf(query("SELECT v FROM abroad.missing"))).isEqualTo("INVALID_ARGUMENT");
    assertThat(near.relay.connections()).isZero();
  }

  @Test
  void regionWithoutAReport_staysInUse_butNotOneWhoseEndpointsAreAllUnusable() throws IOException {
    start(Map.of());
    near.far.clear();
    near.farReports.set(false);
    near.endpoint.regions().refresh();
    assertThat(query(READ).join()).hasSize(1);

    near.farReports.set(true);
    near.endpoint.regions().refresh();
    assertThat(failureOf(query(READ))).isEqualTo("NOT_CONNECTED");

    list(near, "eu", link.address());
    eventually(() -> failureOf(query(READ)).isEmpty());
  }

  @Test
  void lostWrite_isNotRepeated_atAnotherEndpoint() throws IOException {
    start(Map.of());
    String count = "SELECT n FROM abroad.c WHERE k = 1";
    query(count).join();
    try (var second = new DatabaseRelay(far.socket())) {
      // Its handshake stays unfinished, so the write takes the first link.
      second.hold();
      list(near, "eu", second.address());
      eventually(() -> query(count).join().isEmpty() && second.connections() > 0);
      link.hold();
      var write = query("UPDATE abroad.c SET n = n + 1 WHERE k = 1");
      eventually(() -> !RawDriver.rows(direct(count)).isEmpty());
      second.release();
      link.cut();

      assertThat(failureOf(write)).isEqualTo("CONNECTION_LOST");
    }
    assertThat(RawDriver.rows(direct(count)).getFirst().getFirst().getLong()).isOne();
  }

  @ParameterizedTest
  @CsvSource({"true", "false"})
  void sessionRead_onALostLink_isRepeatedOnce_andKeepsItsDriver(boolean lostAgain)
      throws IOException {
    start(Map.of());
    near.relay.close();
    RawDriver driver = near.connect();
    var losses = new AtomicInteger(lostAgain ? 2 : 1);
    link.replace(opcode -> {
      // The error tells this read's answer from those of the node's own reads.
      if (opcode == Opcode.ERROR && losses.getAndDecrement() > 0) {
        throw new UncheckedIOException(new IOException("ends this connection"));
      }
      return Optional.empty();
    });

    assertThat(driver.call(new Query("SELECT missing FROM system_schema.keyspaces")).errorCode())
        .isEqualTo(lostAgain ? ErrorCode.IS_BOOTSTRAPPING : ErrorCode.INVALID);
    assertThat(RawDriver.rows(driver.query(DATACENTER))).hasSize(1);
  }

  @Test
  void readsOfAnotherRegion_shareOnlyWithEachOther() throws IOException {
    start(Map.of());
    RawDriver local = far.connect();
    RawDriver regional = far.open();
    regional.call(
        new Startup(
            Map.of(
                "CQL_VERSION",
                "3.0.0",
                ForwardFrames.OPTION,
                "",
                ForwardFrames.REGION_OPTION,
                "")));
    far.relay.hold();
    for (RawDriver driver : List.of(regional, local)) {
      for (int stream = 1; stream <= 3; stream++) {
        driver.send(stream, new Query(READ));
      }
      driver.sync();
    }
    assertThat(far.admission.count()).isEqualTo(2);
    far.relay.release();

    assertThat(regional.receive(3).values()).filteredOn(ForwardFrames::isJoined).hasSize(1);
    local.receive(3);
    assertThat(far.metric("reads.joined")).isOne();
  }

  @Test
  void endpointThatOffersNoDataCentre_getsOnlyOptions() throws IOException {
    start(Map.of());
    link.replace(_ -> Optional.of(new Supported(Map.of(ForwardFrames.OPTION, List.of("")))));

    assertThat(failureOf(query(READ))).isEqualTo("NOT_CONNECTED");
    assertThat(far.metric("requests")).isOne();
  }

  @Test
  void silentRegion_failsAnUnsentStatement_andIsReadmitted() throws IOException {
    start(Map.of());
    link.hold();
    var read = query(READ);
    eventually(() -> {
      near.pass(Duration.ofMillis(50));
      return read.isDone();
    });

    assertThat(failureOf(read)).isEqualTo("NOT_CONNECTED");
    link.release();
    eventually(() -> failureOf(query(READ)).isEmpty());
  }

  @Test
  void deadDatabase_keepsDrivers_andTakesNewOnes_untilTheLinkFails() throws IOException {
    start(Map.of());
    RawDriver old = near.connect();
    near.relay.close();
    assertThat(old.call(new Query(READ)).errorCode()).isEqualTo(ErrorCode.IS_BOOTSTRAPPING);

    RawDriver fresh = near.open();
    fresh.sync();
    assertThat(fresh.call(new Startup()).opcode()).isEqualTo(Opcode.READY);
    for (RawDriver driver : List.of(old, fresh)) {
      driver.query("USE abroad");
      driver.prepare("SELECT v FROM t");
      assertThat(cell(driver.query(DATACENTER))).isEqualTo("near");
      assertThat(driver.call(new Query("DROP TABLE t")).errorCode())
          .isEqualTo(ErrorCode.IS_BOOTSTRAPPING);
    }
    fresh.call(new Register(List.of(EventType.SCHEMA_CHANGE)));
    direct("CREATE TYPE abroad.announced (a int)");
    // Other tests change the shared database's schema at the same time.
    Frame event = fresh.receiveUntil(frame -> RawDriver.text(frame).contains("announced"));
    assertThat(event.opcode()).isEqualTo(Opcode.EVENT);

    link.close();
    // A request that meets the dying connections reports their loss, and closes nothing.
    eventually(() -> {
      Frame refusal = old.call(new Query(DATACENTER));
      assertThat(refusal.errorCode()).isEqualTo(ErrorCode.IS_BOOTSTRAPPING);
      return refusal.errorText().contains("no database node is reachable");
    });
    old.awaitClosed();
  }

  @Test
  void frozenDatabase_holdsNoLogin_andGetsItsDriversBack() throws IOException {
    start(Map.of());
    RawDriver old = near.connect();
    near.relay.hold();
    old.send(1, new Query(READ));
    eventually(() -> {
      near.pass(Duration.ofMillis(20));
      return near.metric("database.nodes.left") == 1;
    });
    old.send(2, new Query(READ + " LIMIT 1"));
    RawDriver fresh = near.connect();
    assertThat(cell(fresh.query(DATACENTER))).isEqualTo("near");

    near.relay.release();
    assertThat(List.of(cell(old.receive()), cell(old.receive()))).containsOnly("abroad");
    eventually(() -> fresh.call(new Query(READ)).opcode() == Opcode.RESULT);
    link.close();
    assertThat(cell(fresh.query(DATACENTER))).isEqualTo("near");
    assertThat(cell(old.query(READ))).isEqualTo("abroad");
  }

  @ParameterizedTest
  @CsvSource({"off, false", "safe, true"})
  void nodeThatMayNotStandIn_closesTheDriver_andSendsNothing(String mode, boolean isolated)
      throws IOException {
    start(Map.of("cql.failover", mode));
    near.isolated.set(isolated);
    RawDriver driver = near.connect();
    near.relay.close();

    assertThat(driver.call(new Query(DATACENTER)).errorCode())
        .isEqualTo(ErrorCode.IS_BOOTSTRAPPING);
    driver.awaitClosed();
    assertThat(far.metric("requests")).isZero();
  }

  @Test
  void twoRegionsWithoutDatabases_refuseADriver() throws IOException {
    start(Map.of());
    list(far, "near", near.socket());
    near.relay.close();
    far.relay.close();
    RawDriver driver = near.open();
    driver.send(1, Options.INSTANCE);
    eventually(() -> {
      far.pass(Duration.ofMillis(100));
      assertThat(link.connections()).isLessThan(10);
      return near.metric("refused", "reason", "no_database") > 0;
    });

    assertThat(driver.receive().errorCode()).isEqualTo(ErrorCode.IS_BOOTSTRAPPING);
    far.endpoint.close();
  }

  @Test
  void nodesCertificate_opensTheWay(@TempDir Path directory) throws IOException {
    var nodes = new TestCertificateAuthority(directory, "nodes");
    start(TestEndpoint.secured(nodes, new TestCertificateAuthority(directory, "drivers")));

    assertThat(query(READ).join()).hasSize(1);
  }
}
