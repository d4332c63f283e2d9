package dev.weir.node.cql;

import static dev.weir.node.cql.RawDriver.cell;
import static dev.weir.node.cql.TestEndpoint.direct;
import static dev.weir.node.cql.TestEndpoint.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.request.Execute;
import com.datastax.oss.protocol.internal.request.Query;
import dev.weir.node.admission.HeldPartition;
import dev.weir.node.cql.protocol.Frame;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What a driver sees of a partition's share. The relay holds the answers, so places stay taken. */
class CqlProtectionIT {

  private static final int PLACES = 4;
  private static final ByteBuffer KEY = ByteBuffer.allocate(4).putInt(0, 1);

  @BeforeAll
  static void createTables() throws IOException {
    direct(TestEndpoint.schema("guard"));
    direct("INSERT INTO guard.t (k, v) VALUES (2, 'calm')");
    direct("CREATE TABLE guard.likes (k int PRIMARY KEY, n counter)");
  }

  /** Sends one statement more than the share holds, on the streams from 0. */
  private static void crowd(TestEndpoint weir, RawDriver driver, IntFunction<String> text)
      throws IOException {
    List<Execute> crowd = new ArrayList<>();
    for (int i = 0; i <= PLACES; i++) {
      crowd.add(driver.prepare(text.apply(i), KEY));
    }
    driver.query("SELECT v FROM guard.t WHERE k = 2");
    weir.relay.hold();
    for (int i = 0; i <= PLACES; i++) {
      driver.send(i, crowd.get(i));
    }
    driver.sync();
  }

  private static String read(int number) {
    return "SELECT v FROM guard.t WHERE k = ? LIMIT " + (number + 1);
  }

  private static String write(int number) {
    return "UPDATE guard.likes SET n = n + %d WHERE k = ?".formatted(number < PLACES ? 1 : 100);
  }

  private static long likes() throws IOException {
    return RawDriver.rows(direct("SELECT sum(n) FROM guard.likes")).getFirst().getFirst().getLong();
  }

  @Test
  void identicalReadsThatWait_takeOnePlace_andSeeEarlierWrites() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connect();
      Execute same = driver.prepare(read(PLACES), KEY);
      crowd(weir, driver, CqlProtectionIT::read);
      direct("UPDATE guard.t SET v = 'late' WHERE k = 1");
      weir.pass(Duration.ofMillis(100));
      driver.send(5, same);
      driver.send(6, same);
      driver.send(7, new Query("SELECT v FROM guard.t WHERE k = 2"));
      driver.sync();

      assertThat(weir.admission.waiting()).isEqualTo(1);
      assertThat(weir.admission.count()).as("the bystander runs").isEqualTo(PLACES + 1);
      weir.relay.release();
      assertThat(cell(driver.receive(8).get(6))).isEqualTo("late");
      assertThat(weir.metric("reads.joined")).isEqualTo(2);
    }
  }

  @Test
  void writeThatRunsOutOfTime_isRefusedByName_andHasNotRun() throws IOException {
    long before = likes();
    try (var weir = new TestEndpoint(Map.of("cql.request-timeout", "1s"))) {
      RawDriver driver = weir.connect();
      crowd(weir, driver, CqlProtectionIT::write);
      weir.pass(Duration.ofMillis(990));

      Frame refusal = driver.receive();
      weir.relay.release();
      driver.receive(PLACES);

      assertThat(refusal.errorCode()).isEqualTo(ErrorCode.CONFIG_ERROR);
      assertThat(refusal.errorText())
          .startsWith("Weir: overloaded, not run: guard.likes (0x00000001)");
      assertThat(likes()).isEqualTo(before + PLACES);
    }
  }

  /** Joined lines would put the rest of the statement into the comment. */
  @Test
  void heldScan_isNamedWithItsLineBreaks_andRefusedInOneLine() throws IOException {
    String scan = "SELECT v -- all rows\nFROM guard.t LIMIT ?";
    try (var weir =
        new TestEndpoint(Map.of("cql.tables", "guard.likes", "cql.request-timeout", "1s"))) {
      RawDriver driver = weir.connect();
      crowd(weir, driver, _ -> scan);

      assertThat(weir.admission.held().getFirst().name().key()).isEqualTo(scan);
      weir.pass(Duration.ofMillis(990));
      assertThat(driver.receive().errorText()).contains("-- all rows FROM guard.t LIMIT ?: ");
    }
  }

  @Test
  void heldWrite_endsWithItsDriver() throws IOException {
    try (var weir = new TestEndpoint(Map.of())) {
      RawDriver driver = weir.connect();
      crowd(weir, driver, CqlProtectionIT::write);

      driver.disconnect();
      weir.pass(Duration.ofMillis(125));

      eventually(() -> weir.admission.held().getFirst().refused() == 1);
    }
  }

  @ParameterizedTest
  @CsvSource({"measure, 1", "off, 0"})
  void withoutProtection_nothingWaits(String protect, int reported) throws IOException {
    long before = likes();
    try (var weir = new TestEndpoint(Map.of("cql.protect", protect))) {
      crowd(weir, weir.connect(), CqlProtectionIT::write);

      eventually(() -> likes() == before + PLACES + 100);
      assertThat(weir.admission.held()).hasSize(reported).allMatch(HeldPartition::dryRun);
    }
  }
}
