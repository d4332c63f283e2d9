package dev.weir.node.proxy;

import static dev.weir.node.proxy.RawDriver.cell;
import static dev.weir.node.proxy.TestEndpoint.direct;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.protocol.internal.Message;
import com.datastax.oss.protocol.internal.ProtocolConstants.ConsistencyLevel;
import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.request.Execute;
import com.datastax.oss.protocol.internal.request.Query;
import com.datastax.oss.protocol.internal.response.error.Unprepared;
import com.datastax.oss.protocol.internal.response.result.Rows;
import dev.weir.node.proxy.protocol.Frame;
import dev.weir.node.proxy.protocol.MessageCodec;
import dev.weir.node.proxy.statistics.CqlReport;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CqlCoalescingIT {
  private static final Query READ = new Query("SELECT v FROM share_a.t WHERE k = 1");

  @BeforeAll
  static void createTables() throws IOException {
    direct(TestEndpoint.schema("share_a"));
    direct(TestEndpoint.schema("share_b"));
  }

  @Test
  void readsAfterAWrite_shareANewQuery_notTheRunningOne() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      direct("INSERT INTO share_a.t (k, v) VALUES (2, 'old')");
      RawDriver early = weir.connect();
      List<RawDriver> late = List.of(weir.connect(), weir.connect());
      Execute read =
          early.prepare("SELECT v FROM share_a.t WHERE k = ?", ByteBuffer.allocate(4).putInt(0, 2));
      weir.relay.hold();
      early.send(1, read);
      weir.relay.awaitHeldAnswer();
      direct("INSERT INTO share_a.t (k, v) VALUES (2, 'new')");
      for (RawDriver driver : late) {
        send(driver, 50, read);
      }
      weir.relay.release();

      assertThat(cell(early.receive())).isEqualTo("old");
      for (RawDriver driver : late) {
        assertThat(driver.receive(50).values()).extracting(RawDriver::cell).containsOnly("new");
      }
      assertThat(weir.endpoint.report().partitions())
          .containsExactly(
              new CqlReport.Partition(
                  "share_a.t",
                  "(2)",
                  101,
                  99,
                  false,
                  List.of(new CqlReport.Caller("127.0.0.1", 101)),
                  0,
                  Map.of()));
    }
  }

  @ParameterizedTest
  @CsvSource({
    "on, '', 8, 2",
    "on, Share_A.T, 8, 2",
    "on, share_b.t, 0, 10",
    "measure, '', 8, 10",
    "off, '', 0, 10"
  })
  void settings_decideWhatIsCoalescedAndCounted(
      String coalescing, String tables, int joined, int queries) throws IOException {
    try (var weir = new TestEndpoint(Map.of("cql.share", coalescing, "cql.tables", tables))) {
      RawDriver driver = weir.connect();
      long before = weir.retries.firstTries();
      weir.relay.hold();
      send(driver, 10, READ);
      weir.relay.release();

      assertThat(driver.receive(10).values()).extracting(RawDriver::cell).containsOnly("share_a");
      assertThat(weir.endpoint.report().joined()).isEqualTo(joined);
      assertThat(weir.retries.firstTries() - before).isEqualTo(queries);
    }
  }

  @Test
  void useBehindAWaitingRead_doesNotChangeItsKeyspace() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      Query read = new Query("SELECT v FROM t WHERE k = 1");
      RawDriver staying = weir.connect();
      RawDriver switching = weir.connect();
      RawDriver elsewhere = weir.connect();
      staying.query("USE share_a");
      switching.query("USE share_a");
      elsewhere.query("USE share_b");
      weir.relay.hold();
      send(staying, 1, read);
      switching.send(1, read);
      switching.send(2, new Query("/* now */ use share_b"));
      switching.send(3, read);
      switching.sync();
      send(elsewhere, 1, read);
      weir.relay.release();

      Map<Integer, Frame> answers = switching.receive(3);
      assertThat(List.of(staying.receive(), answers.get(1), answers.get(3), elsewhere.receive()))
          .extracting(RawDriver::cell)
          .containsExactly("share_a", "share_a", "share_b", "share_b");
    }
  }

  @Test
  void leaderThatDisconnects_stillServesTheOthers() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver leader = weir.connect();
      RawDriver other = weir.connect();
      weir.relay.hold();
      send(leader, 2, READ);
      send(other, 5, READ);
      leader.disconnect();
      weir.relay.release();

      assertThat(other.receive(5).values()).extracting(RawDriver::cell).containsOnly("share_a");
      assertThat(weir.metric("reads.joined")).isEqualTo(5);
    }
  }

  @Test
  void invalidStatement_isReportedToAllReads() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connect();
      weir.relay.hold();
      send(driver, 20, new Query("SELECT missing FROM share_a.t"));
      weir.relay.release();

      assertThat(driver.receive(20).values())
          .extracting(Frame::errorCode)
          .containsOnly(ErrorCode.INVALID);
      assertThat(weir.metric("reads.joined")).isEqualTo(18);
    }
  }

  @Test
  void missingReplicas_areReportedToAllReads() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connect();
      weir.relay.hold();
      send(driver, 20, new Query(READ.query, RawDriver.options(ConsistencyLevel.THREE, 1)));
      weir.relay.release();

      assertThat(driver.receive(20).values())
          .extracting(Frame::errorCode)
          .containsOnly(ErrorCode.UNAVAILABLE);
      assertThat(weir.metric("reads.joined")).isEqualTo(18);
    }
  }

  @Test
  void forgottenStatement_isPreparedAgain_onlyIfItsColumnsAreUnchanged() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connect();
      Execute named = driver.prepare("SELECT v FROM share_b.t WHERE k = 1");
      Execute all = driver.prepare("SELECT * FROM share_b.t WHERE k = 1");
      direct("ALTER TABLE share_b.t ADD a int");

      assertThat(cell(driver.call(named))).isEqualTo("share_b");
      assertThat(driver.call(all).errorCode()).isEqualTo(ErrorCode.UNPREPARED);
      RawDriver other = weir.connect();
      assertThat(other.call(all).errorCode()).isEqualTo(ErrorCode.UNPREPARED);
      // Some drivers keep their old columns even then, so the answer carries the new ones.
      assertThat(MessageCodec.decode(other.call(all), Rows.class).getMetadata().columnSpecs)
          .extracting(column -> column.name)
          .containsExactly("k", "a", "v");
    }
  }

  @Test
  void statementPreparedElsewhere_isUnprepared_soThatTheNodeLearnsIt() throws IOException {
    try (var one = new TestEndpoint(Map.of());
        var other = new TestEndpoint(Map.of())) {
      Execute read = one.connect().prepare(READ.query);

      assertThat(MessageCodec.decode(other.connect().call(read), Unprepared.class).id)
          .isEqualTo(read.queryId);
    }
  }

  private static void send(RawDriver driver, int count, Message read) throws IOException {
    for (int stream = 1; stream <= count; stream++) {
      driver.send(stream, read);
    }
    driver.sync();
  }
}
