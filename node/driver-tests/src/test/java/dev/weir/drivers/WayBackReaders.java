package dev.weir.drivers;

import static org.assertj.core.api.Assertions.assertThat;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.CqlSession;
import com.datastax.oss.driver.api.core.DriverException;
import com.datastax.oss.driver.api.core.cql.ResultSet;
import com.datastax.oss.driver.api.core.cql.Row;
import com.datastax.oss.driver.api.core.cql.SimpleStatement;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.LongAdder;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Reads {@link RandomShapes} through Weir, and compares the answers with the surviving region's.
 */
final class WayBackReaders implements AutoCloseable {

  private static final int THREADS = 3;

  /** Only the first can be compared between the regions. */
  private static final List<String> READS =
      Stream.of("a, v, t FROM %s.rows", "* FROM %s.rows", "a, n FROM %s.counts")
          .map(each -> "SELECT " + each.formatted("weir_test_shapes") + " WHERE p = ")
          .toList();

  private final ExecutorService threads = Executors.newVirtualThreadPerTaskExecutor();
  private final Set<String> wrong = ConcurrentHashMap.newKeySet();
  private final Set<String> errors = ConcurrentHashMap.newKeySet();
  private final LongAdder local = new LongAdder();

  WayBackReaders(CqlSession weir, CqlSession survivor, List<Long> partitions) {
    List<String> reads =
        partitions.stream().flatMap(key -> READS.stream().map(read -> read + key)).toList();
    Map<String, List<String>> expected =
        reads.stream().collect(Collectors.toMap(cql -> cql, cql -> rowsOf(run(survivor, cql))));
    var next = new AtomicInteger();
    for (int i = 0; i < THREADS; i++) {
      threads.execute(() -> {
        while (!threads.isShutdown()) {
          String cql = reads.get(next.getAndIncrement() % reads.size());
          read(weir, cql, expected.getOrDefault(cql, List.of()));
        }
      });
    }
  }

  private void read(CqlSession weir, String cql, List<String> expected) {
    try {
      ResultSet answer = run(weir, cql);
      if (!rowsOf(answer).equals(expected)) {
        wrong.add(cql);
      }
      local.add(answer.getExecutionInfo().getWarnings().isEmpty() ? 1 : 0);
    } catch (DriverException e) {
      errors.add(String.valueOf(e.getMessage()));
    }
  }

  private static ResultSet run(CqlSession session, String cql) {
    return session.execute(
        SimpleStatement.newInstance(cql)
            .setConsistencyLevel(ConsistencyLevel.LOCAL_QUORUM)
            .setPageSize(100)
            .setTimeout(Duration.ofSeconds(30)));
  }

  private static List<String> rowsOf(ResultSet answer) {
    return answer.map(Row::getFormattedContents).all();
  }

  /** Ends the reads, and fails if one was wrong. */
  void check() {
    close();
    System.out.printf("%d reads without a warning; errors: %s%n", local.sum(), errors);
    assertThat(wrong).as("reads that differ from the surviving region's").isEmpty();
    assertThat(errors).allMatch(error -> error.startsWith("Weir: not run: "));
    assertThat(local.sum()).isPositive();
  }

  @Override
  public void close() {
    threads.close();
  }
}
