package dev.weir.drivers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import dev.weir.chaos.workload.cql.CqlApplication;
import dev.weir.node.TestScale;
import dev.weir.node.TestSeeds;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;

/**
 * After an outage without hints, the database that returns equals the one that stayed. Reads on the
 * way are right, or fail with the cause.
 */
@Tag("failover")
@Isolated("needs the processors")
class WayBackIT {

  /** Consecutive seeds write their partitions in the same outage. */
  private static final int SEEDS = Integer.getInteger("weir.outage.seeds", TestScale.pick(2, 30));

  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @TempDir(cleanup = CleanupMode.ON_SUCCESS)
  private Path directory;

  @Test
  void randomShapes_comeHomeWhole(TestInfo test) throws Exception {
    long first = TestSeeds.of(test);
    List<RandomShapes> seeds =
        LongStream.range(first, first + SEEDS).mapToObj(RandomShapes::new).toList();
    try (var regions = OutageTestbed.open(directory);
        CqlApplication weir = regions.connect();
        CqlApplication us = regions.connectDirectly("us")) {
      create(us.session());
      write(us.session(), seeds, shapes -> shapes.before, ConsistencyLevel.ALL);
      Set<String> old = contents(us.session());
      regions.failOver();
      write(weir.session(), seeds, shapes -> shapes.during, ConsistencyLevel.LOCAL_QUORUM);
      await().atMost(FailoverRegions.LIMIT).until(() -> !hasShortLivedRows(us.session()));
      Set<String> expected = contents(us.session());
      assertThat(onlyIn(old, expected)).as("rows that the outage removed").isNotEmpty();

      try (var readers =
          new WayBackReaders(weir.session(), us.session(), partitionsOf(old, expected))) {
        regions.comeHome();
        readers.check();
      }

      for (String region : List.of("eu", "us")) {
        try (CqlApplication direct = regions.connectDirectly(region)) {
          Set<String> found = contents(direct.session());
          assertThat(onlyIn(expected, found)).as("missing in %s", region).isEmpty();
          assertThat(onlyIn(found, expected)).as("left in %s", region).isEmpty();
        }
      }
      System.out.printf("%d seeds, %,d rows%n", SEEDS, expected.size());
    }
  }

  /** Half of the partitions are left to the catch-up, because reads would hide its faults. */
  private static List<Long> partitionsOf(Set<String> old, Set<String> latest) {
    return Stream.concat(old.stream(), latest.stream())
        .map(row -> Long.parseLong(row.substring("[p:".length(), row.indexOf(','))))
        .filter(key -> key % 2 == 0)
        .distinct()
        .toList();
  }

  private static void create(CqlSession session) {
    String keyspace =
        "CREATE KEYSPACE IF NOT EXISTS weir_test_shapes WITH replication = {'class': 'NetworkTopologyStrategy', 'eu': %d, 'us': %d}"
            .formatted(OutageTestbed.REPLICAS, OutageTestbed.REPLICAS);
    Stream.concat(Stream.of(keyspace), RandomShapes.TABLES.stream())
        .forEach(statement -> execute(session, statement, ConsistencyLevel.ALL));
    await()
        .atMost(FailoverRegions.LIMIT)
        .ignoreExceptions()
        .until(() ->
            execute(session, "SELECT p FROM weir_test_shapes.counts", ConsistencyLevel.ALL)
                .all()
                .isEmpty());
  }

  private static void write(
      CqlSession session,
      List<RandomShapes> seeds,
      Function<RandomShapes, List<List<String>>> phase,
      ConsistencyLevel level) {
    seeds.stream().flatMap(shapes -> phase.apply(shapes).stream()).toList().parallelStream()
        .forEach(partition -> partition.forEach(statement -> execute(session, statement, level)));
  }

  private static boolean hasShortLivedRows(CqlSession session) {
    return Stream.of("rows", "grid")
        .flatMap(table -> scan(session, "TTL(v)", table).all().stream())
        .anyMatch(row -> !row.isNull(0) && row.getInt(0) <= RandomShapes.SHORT_TTL_SECONDS);
  }

  /** Reads one region's replicas alone. A remaining time to live shows only as present. */
  private static Set<String> contents(CqlSession session) {
    String cells = "v, t, s, l, m, f, WRITETIME(v), WRITETIME(s), TTL(v)";
    return Stream.of(
            scan(session, "p, a, " + cells, "rows"),
            scan(session, "p, q, a, b, " + cells, "grid"),
            scan(session, "p, a, n", "counts"))
        .flatMap(rows -> rows.all().stream())
        .map(row -> row.getFormattedContents().replaceFirst(":\\d{5}]$", ":some]"))
        .collect(Collectors.toSet());
  }

  private static ResultSet scan(CqlSession session, String columns, String table) {
    return execute(
        session,
        "SELECT %s FROM weir_test_shapes.%s".formatted(columns, table),
        ConsistencyLevel.LOCAL_QUORUM);
  }

  private static ResultSet execute(CqlSession session, String cql, ConsistencyLevel level) {
    return session.execute(
        SimpleStatement.newInstance(cql).setConsistencyLevel(level).setTimeout(TIMEOUT));
  }

  private static List<String> onlyIn(Set<String> rows, Set<String> others) {
    Set<String> only = new HashSet<>(rows);
    only.removeAll(others);
    return only.stream().sorted().toList();
  }
}
