package dev.weir.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.client.ClientConfig;
import dev.weir.client.Session;
import dev.weir.client.WeirClient;
import dev.weir.messages.Page;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestReporter;
import org.junit.jupiter.api.io.TempDir;

/**
 * A session is saved as a string each day, and its node restarts each night. After 400 days its
 * reads must coalesce like those of a new session.
 *
 * <p>Days and restarts are simulated: the test shifts the dates in the string and replaces its node
 * incarnations.
 */
@Tag("long")
@Tag("longest")
class SessionThroughRestartsIT {

  /** Below the ephemeral port range. */
  private static final int BASE_PORT = 21_000 + (int) (ProcessHandle.current().pid() % 900);

  private static final String DATABASE = "127.12.0." + (1 + ProcessHandle.current().pid() % 250);
  private static final long CHANNEL = 42;
  private static final int DAYS = 400;
  private static final int READS = 500;
  private static final int BURSTS = 5;
  private static final String QUERIES = "weir_reads_total{at=\"database\"}";
  private static final String CAME_IN = "weir_reads_total{at=\"clients\"}";
  private static final Duration MOST_HELD = Duration.ofSeconds(1);

  /** Reads that wait for the frozen database must hit no limit. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "limits.in-flight", "20000",
          "limits.adaptive", "false",
          "flights.join-cut-off", "5s",
          "database.request-timeout", "20s");

  private final RegionPlan region = RegionUnderLoad.plan(1, BASE_PORT, DATABASE).with(SETTINGS);
  private final NodePlan node = region.nodes().getFirst();
  private final SplittableRandom random = new SplittableRandom(1);

  @Test
  void sessionCarriedThrough400Restarts_sharesItsReads(
      @TempDir Path directory, TestReporter reporter) {
    try (LocalCluster cluster =
            LocalCluster.start(List.of(region), ClusterTuning.SMALL, directory, step -> {});
        WeirClient client = WeirClient.connect(ClientConfig.of(List.of(node.listen())))) {
      client.setReadSharing(false); // The node must do the sharing.
      client.channel(CHANNEL).append(1, "hello");
      String carried = carriedFor(client, DAYS);
      long ofCarried = 0;
      long ofFresh = 0;
      for (int i = 0; i < BURSTS; i++) {
        ofFresh += queries(cluster, client::session);
        ofCarried += queries(cluster, () -> client.session(carried));
      }
      reporter.publishEntry(
          "queries of %d reads".formatted(BURSTS * READS),
          "new sessions %d, carried session %d".formatted(ofFresh, ofCarried));
      assertThat(ofFresh).isLessThan(BURSTS * READS / 10);
      assertThat(ofCarried).isLessThanOrEqualTo(2 * ofFresh);
    }
  }

  /** Reads once a day and returns the final session string. */
  private String carriedFor(WeirClient client, int days) {
    Session session = client.session();
    session.channel(CHANNEL).append(2, "my first day");
    String carried = session.token();
    for (int day = 0; day < days; day++) {
      Session next = client.session(aNightLater(carried));
      assertThat(next.channel(CHANNEL).latest(10).messages()).hasSize(2);
      carried = next.token();
    }
    return carried;
  }

  /**
   * Ages the string by one night with a restart of each node. Its layout is version, flag, date,
   * then tokens of region, incarnation and date.
   */
  private String aNightLater(String token) {
    ByteBuffer bytes = ByteBuffer.wrap(Base64.getUrlDecoder().decode(token));
    long night = TimeUnit.DAYS.toMicros(1);
    bytes.position(2);
    move(bytes, -night);
    while (bytes.hasRemaining()) {
      byte _ = bytes.get();
      bytes.putLong(random.nextLong());
      move(bytes, -night);
    }
    return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes.array());
  }

  private static void move(ByteBuffer bytes, long micros) {
    bytes.putLong(bytes.getLong(bytes.position()) + micros);
  }

  /** Counts the queries of concurrent reads. The database is frozen until all have arrived. */
  private long queries(LocalCluster cluster, Supplier<Session> sessions) {
    for (int i = 0; i < READS / 10; i++) {
      sessions.get().channel(CHANNEL).latest(10);
    }
    long queriesBefore = value(QUERIES);
    long all = value(CAME_IN) + READS;
    List<CompletableFuture<Page>> pages = new ArrayList<>();
    try (var _ = cluster.faults().freezeDatabase(region)) {
      for (int i = 0; i < READS; i++) {
        pages.add(sessions.get().channel(CHANNEL).latestAsync(10).toCompletableFuture());
      }
      boolean areIn =
          Eventually.holdsWithin(MOST_HELD, () -> value(CAME_IN) >= all, System::nanoTime);
      assertThat(areIn).as("all reads came in while the database was held").isTrue();
    }
    pages.forEach(CompletableFuture::join);
    return value(QUERIES) - queriesBefore;
  }

  private long value(String series) {
    return (long) NodeMetrics.of(node).value(series);
  }
}
