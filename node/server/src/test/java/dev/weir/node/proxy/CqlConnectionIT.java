package dev.weir.node.proxy;

import static dev.weir.node.proxy.RawDriver.cell;
import static dev.weir.node.proxy.RawDriver.text;
import static dev.weir.node.proxy.TestEndpoint.direct;
import static dev.weir.node.proxy.TestEndpoint.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.protocol.internal.ProtocolConstants.ConsistencyLevel;
import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.ProtocolConstants.ResultKind;
import com.datastax.oss.protocol.internal.request.Execute;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.request.Startup;
import com.datastax.oss.protocol.internal.request.query.QueryOptions;
import dev.weir.node.proxy.protocol.Frame;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Duration;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Handshakes, limits, and faults on either side of a connection. */
@Tag("drivers")
class CqlConnectionIT {
  private static final Query READ = new Query("SELECT v FROM link.t WHERE k = 1");
  private static final Query WRITE = new Query("INSERT INTO link.t (k, v) VALUES (9, 'x')");

  @BeforeAll
  static void createTable() throws IOException {
    direct(TestEndpoint.schema("link"));
    direct("INSERT INTO link.t (k, v) VALUES (2, '%s')".formatted("x".repeat(600_000)));
  }

  @ParameterizedTest
  @CsvSource({"060000070500000000, 6", "421000070500000000, 66", "0200070500000000, 2"})
  void otherVersion_isRefusedInTheWordsThatDriversParse(String options, int version)
      throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.open();
      driver.send(HexFormat.of().parseHex(options));
      Frame answer = driver.receive();

      assertThat(List.of(answer.versionByte(), answer.stream(), answer.errorCode()))
          .containsExactly(0x84, 7, ErrorCode.PROTOCOL_ERROR);
      assertThat(text(answer))
          .endsWith(
              "Invalid or unsupported protocol version ("
                  + version
                  + "); the lowest supported version is 3 and the greatest is 5");
      driver.awaitClosed();
      assertThat(weir.retries.firstTries()).isZero();
    }
  }

  @Test
  void badRequests_getClearErrors_andTheConnectionStaysUsable() throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.request-size", "1"))) {
      RawDriver driver = weir.open();
      assertThat(text(driver.call(READ))).contains("handshake");
      assertThat(text(driver.call(new Startup("zstd")))).contains("use lz4, snappy or none");
      driver.call(new Startup());
      driver.send(-5, READ);
      assertThat(text(driver.receive())).contains("stream -5");
      driver.send(RawDriver.bytes(1, RawDriver.frame(READ).withBody(new byte[] {127, 0, 0, 0})));
      assertThat(text(driver.receive())).contains("does not fit");
      assertThat(text(driver.call(new Query(" ".repeat(2_000_000))))).contains("cql.request-size");

      assertThat(cell(driver.call(READ))).isEqualTo("link");
    }
  }

  @Test
  void allStreamIdsAtOnce_areEachAnsweredOnce() throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.in-flight", "500"))) {
      RawDriver driver = weir.connect();
      ByteArrayOutputStream burst = new ByteArrayOutputStream();
      Frame read = RawDriver.frame(READ);
      IntStream.range(0, 32_768).forEach(stream -> burst.writeBytes(RawDriver.bytes(stream, read)));
      Thread.startVirtualThread(
          new FutureTask<>(() -> {
            driver.send(burst.toByteArray());
            return true;
          }));

      assertThat(driver.receive(32_768).values())
          .allMatch(answer -> answer.opcode() == Opcode.RESULT);
    }
  }

  @Test
  void driversThatVanishAtAnyByte_leaveNothingBehind() throws IOException {
    ByteArrayOutputStream dialogue = new ByteArrayOutputStream();
    Stream.of(new Startup(), READ, READ)
        .forEach(message -> dialogue.writeBytes(RawDriver.bytes(1, RawDriver.frame(message))));
    try (var weir = new TestEndpoint(Map.of())) {
      for (int length = 0; length <= dialogue.size(); length++) {
        try (RawDriver driver = weir.open()) {
          driver.send(Arrays.copyOf(dialogue.toByteArray(), length));
        }
      }
      assertThat(cell(weir.connect().call(READ))).isEqualTo("link");
    }
  }

  @Test
  void writesThatWaitWhenTheirDriverCloses_run_unlessAUseIsAheadOfThem() throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.in-flight", "5"))) {
      RawDriver driver = weir.connect();
      driver.query("USE link");
      driver.call(READ);
      weir.relay.hold();
      ByteArrayOutputStream burst = new ByteArrayOutputStream();
      for (int key = 100; key < 130; key++) {
        String cql = key == 120 ? "USE system" : "INSERT INTO t (k) VALUES (%d)".formatted(key);
        Query stamped = new Query(cql, RawDriver.options(ConsistencyLevel.ONE, 1));
        burst.writeBytes(RawDriver.bytes(key, RawDriver.frame(stamped)));
      }
      driver.send(burst.toByteArray());
      driver.disconnect();
      weir.relay.release();
      eventually(() -> weir.metric("connections") == 0);

      assertThat(RawDriver.rows(direct("SELECT k FROM link.t WHERE k >= 100 ALLOW FILTERING")))
          .extracting(row -> row.getFirst().getInt())
          .containsExactlyInAnyOrderElementsOf(IntStream.range(100, 120).boxed().toList());
    }
  }

  @Test
  void lostDatabaseNode_repeatsReadsInTheirKeyspace_andEndsWithoutAnsweringAWrite()
      throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connect();
      driver.query("USE link");
      driver.call(READ);
      weir.listSpare();
      weir.relay.hold();
      driver.send(1, new Query("SELECT v FROM t WHERE k = 1"));
      driver.send(2, new Query(WRITE.query + " IF NOT EXISTS"));
      driver.sync();
      weir.relay.close();

      assertThat(cell(driver.receive())).isEqualTo("link");
      driver.awaitClosed();
      assertThat(weir.metric("retries")).isOne();
    }
  }

  @Test
  void readsBeyondTheRetryBudget_areSentToTheNextNode() throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.share", "off"))) {
      RawDriver driver = weir.connect();
      weir.relay.hold();
      for (int stream = 1; stream <= 15; stream++) {
        driver.send(stream, READ);
      }
      driver.sync();
      weir.relay.cut();

      assertThat(driver.receive(15).values())
          .filteredOn(answer -> answer.opcode() == Opcode.ERROR)
          .extracting(Frame::errorCode)
          .hasSize(5)
          .containsOnly(ErrorCode.IS_BOOTSTRAPPING);
    }
  }

  @Test
  void frozenDatabaseNode_isReplaced() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connect();
      weir.listSpare();
      weir.relay.hold();
      driver.send(1, READ);
      weir.relay.awaitHeldAnswer();
      await()
          .pollInterval(Duration.ofMillis(300))
          .atMost(Duration.ofMinutes(1))
          .until(() ->
              weir.metric("reconnects") == 1
                  || weir.nanos.addAndGet(Duration.ofMillis(500).toNanos())
                      > Duration.ofSeconds(9).toNanos());

      assertThat(cell(driver.receive())).isEqualTo("link");
      assertThat(weir.spare.connections()).isOne();
    }
  }

  @Test
  void unansweredRequest_timesOut_andItsLateAnswerIsDropped() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connect();
      weir.relay.hold();
      driver.send(0, WRITE);
      weir.relay.awaitHeldAnswer();
      weir.nanos.addAndGet(Duration.ofSeconds(11).toNanos());
      assertThat(driver.receive().errorCode()).isEqualTo(ErrorCode.WRITE_TIMEOUT);

      driver.send(1, READ);
      driver.sync();
      weir.relay.release();
      assertThat(cell(driver.receive())).isEqualTo("link");
    }
  }

  @Test
  void withoutADatabase_connectionsClose() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connect();
      weir.listSpare();
      weir.spare.close();
      weir.relay.close();
      eventually(() -> weir.metric("database.connections") == 0);
      driver.sync();

      driver.awaitClosed();
      assertThat(text(weir.open().call(new Startup()))).contains("no database node is reachable");
    }
  }

  @Test
  void driverThatLags_getsAllItsAnswers_andOneThatStopsIsClosed() throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.buffer", "4"))) {
      RawDriver lagging = weir.connect();
      RawDriver stuck = weir.connect();
      String large = "SELECT v FROM link.t WHERE k = 2 LIMIT ";
      for (int limit = 1; limit <= 40; limit++) {
        lagging.send(limit, new Query(large + limit));
        stuck.send(limit, new Query(large + (100 + limit)));
      }
      eventually(() -> weir.metric("buffered.bytes") > 2_000_000);

      assertThat(cell(weir.connect().query(large + 200))).hasSize(600_000);
      for (int i = 0; i < 40; i++) {
        assertThat(cell(lagging.receive())).hasSize(600_000);
        assertThat(weir.metric("buffered.bytes")).isLessThan(5 << 20);
      }
      assertThat(weir.metric("refused", "reason", "slow_driver")).isZero();
      lagging.sync();
      weir.pass(Duration.ofSeconds(11));
      eventually(() -> weir.metric("connections") == 2);
      assertThat(cell(lagging.call(READ))).isEqualTo("link");
    }
  }

  @Test
  void fullBuffer_refusesRequestsAndOversizedAnswers() throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.buffer", "1"))) {
      Query large = new Query(READ.query + " ".repeat(500_000));
      RawDriver first = weir.connect();
      RawDriver second = weir.connect();
      weir.relay.hold();
      first.send(1, large);
      weir.relay.awaitHeldAnswer();
      assertThat(second.call(large).errorCode()).isEqualTo(ErrorCode.IS_BOOTSTRAPPING);
      weir.relay.release();

      assertThat(cell(first.receive())).isEqualTo("link");
      assertThat(text(second.call(new Query("SELECT v, v FROM link.t WHERE k = 2"))))
          .contains("smaller page size");
    }
  }

  @Test
  void driverBeyondTheLimit_learnsWhy_andFitsOnceAnotherHasLeft() throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.connections", "1"))) {
      RawDriver first = weir.connect();
      RawDriver second = weir.open();

      assertThat(second.call(new Startup()).errorText())
          .contains("limit of 1 driver connections", "cql.connections");
      second.awaitClosed();
      assertThat(weir.metric("refused", "reason", "connections")).isOne();
      assertThat(weir.metric("drivers")).isOne();

      first.disconnect();
      eventually(() -> weir.metric("drivers") == 0);
      weir.connect();
    }
  }

  @Test
  void silentConnection_isClosed() throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.request-timeout", "1s"))) {
      weir.open().awaitClosed();

      assertThat(weir.metric("refused", "reason", "slow_driver")).isOne();
    }
  }

  /** The endpoint's clock stands still, so the request itself never times out. */
  @Test
  void handshakeThatAlwaysHasARequestRunning_isClosed() throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.request-timeout", "1s"))) {
      weir.relay.hold();
      RawDriver driver = weir.open();
      driver.send(1, new Startup());

      driver.awaitClosed();
      assertThat(weir.metric("refused", "reason", "slow_driver")).isOne();
    }
  }

  @Test
  void stoppingNode_finishesRunningRequests_andRefusesNewOnes() throws Exception {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connectAs("Apache Cassandra Java Driver");
      weir.relay.hold();
      driver.send(1, WRITE);
      driver.sync();
      Thread stop = Thread.startVirtualThread(() -> weir.endpoint.drain(Duration.ofMinutes(2)));
      Execute unknown = new Execute(new byte[16], QueryOptions.DEFAULT);
      eventually(() -> driver.call(unknown).errorCode() == ErrorCode.IS_BOOTSTRAPPING);
      driver.sync();
      weir.relay.release();

      assertThat(driver.receive().resultKind()).isEqualTo(ResultKind.VOID);
      driver.awaitClosed();
      stop.join();
    }
  }
}
