package dev.weir.chaos.sim.decision;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import dev.weir.chaos.sim.decision.CountedRegion.Cost;
import dev.weir.node.region.failover.decision.RoutingMode;
import java.time.Duration;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/** What a large region's decision costs the failover region's database. */
@Tag("simulator")
class LargeRegionTest {

  private static final Logger log =
      (Logger) LoggerFactory.getLogger("dev.weir.node.region.failover");
  private static final int NODES = 100;
  private static final long ROUND_TRIP_MILLIS = 80;

  @BeforeAll
  static void silence() {
    log.setLevel(Level.ERROR);
  }

  @AfterAll
  static void restore() {
    log.setLevel(null);
  }

  @Test
  void underFaults_theInvariantsHold() {
    assertThat(DecisionRun.run(1, NODES, Assertions::fail).breaches()).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {25, 50, NODES})
  void whileNothingChanges_eachNodeReadsAtMostFiveRowsASecond(int size) {
    Cost quiet = new CountedRegion(size).pass(Duration.ofSeconds(100));

    assertThat(quiet.rowsPerSecond()).isBetween((long) size, 5L * size);
  }

  @Test
  void inWaiting_eachNodeReadsTwoRowsARoundTrip() {
    var region = new CountedRegion(NODES);
    region.kill(1);
    region.loseDatabase(Duration.ofSeconds(1), 0);
    region.pass(Duration.ofSeconds(3));

    Cost waiting = region.pass(Duration.ofSeconds(3));

    assertThat(region.modes()).containsOnly(RoutingMode.WAITING);
    assertThat(waiting.rowsPerSecond()).isLessThan(2 * NODES * 1_000 / ROUND_TRIP_MILLIS);
  }

  @Test
  void oneNodeThatKeepsItsDatabase_keepsAllFromFailingOver() {
    var region = new CountedRegion(NODES);
    region.loseDatabase(Duration.ofSeconds(1), 1);
    region.pass(Duration.ofSeconds(5));

    Cost blocked = region.pass(Duration.ofSeconds(50));

    assertThat(region.modes()).containsOnly(RoutingMode.HOME, RoutingMode.BOTH);
    assertThat(blocked.rowsPerSecond()).isLessThan(20 * NODES);
  }

  /**
   * The last three columns were measured with release 0.1.0, whose nodes always read all claims:
   * the time until all nodes are AWAY, and the rows until then and in all.
   */
  @ParameterizedTest
  @CsvSource({
    "1,  0, 1573,  46900, 1468900",
    "1,  1, 7291, 659400, 2070800",
    "1, 25, 7312, 500100, 1569600",
    "5,  0, 5566,  86800, 1508800",
    "5,  1, 7305, 242200, 1654200",
    "5, 25, 7310, 184300, 1253600"
  })
  void anOutageOfAMinute_takesATenthOfTheRows_andTheFailoverAtMostOneMoreRoundTrip(
      int delaySeconds, int dead, long millis, long rowsUntilAway, long rows) {
    var region = new CountedRegion(NODES);
    region.kill(dead);
    region.loseDatabase(Duration.ofSeconds(delaySeconds), 0);

    Cost failover = region.until(RoutingMode.AWAY);
    Cost away = region.pass(Duration.ofMinutes(1));
    Cost back = region.failBack();

    assertThat(failover.millis()).isLessThanOrEqualTo(millis + ROUND_TRIP_MILLIS);
    assertThat(failover.rows()).isLessThan(Math.min(rowsUntilAway, 6L * NODES * NODES));
    assertThat(failover.rows() + away.rows() + back.rows()).isLessThan(rows / 10);
  }
}
