package dev.weir.node.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.requests.RetryBudget;
import dev.weir.node.proxy.routing.Ring;
import dev.weir.node.proxy.statements.PreparedStatements;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DatabaseConnectionTest {
  @ParameterizedTest
  @CsvSource({"0, 6, false", "2, 6, false", "0, 0, true"})
  void delay_closesOnlyOnceTheEventLoopCouldHaveReadAnAnswer(
      int ticksBefore, int stalledSeconds, boolean stuck) {
    var nanos = new AtomicLong();
    var listed =
        new Database.Node(new UUID(0, 1), new InetSocketAddress("127.0.0.1", 0), "eu", "r1", true);
    var database =
        new Database(
            "eu",
            () -> List.of(listed),
            Optional.empty(),
            false,
            new RetryBudget(0),
            Ring.UNKNOWN,
            Optional.empty());
    var limits = new DatabasePools.Limits(Duration.ofSeconds(10), 1, _ -> 1, FailurePolicy.PERSIST);
    var counts = new DatabasePools.Counts(() -> {}, () -> {});
    try (var loops = EventLoops.start("silence-test", 1);
        var pools =
            new DatabasePools(
                database,
                limits,
                new PreparedStatements(16 << 20, () -> {}),
                counts,
                loops,
                nanos::get,
                new Activity())) {
      Coordinator node = pools.coordinators().all().getFirst();
      var listener =
          new PooledConnection(
              pools, new Login(4, List.of(), false), node, 0, loops.loop(0), () -> {});
      var connection = new DatabaseConnection(pools, node, loops.loop(0), 4, listener);
      connection.onConnecting();
      for (int i = 0; i < ticksBefore; i++) {
        connection.tick(false, false);
      }

      nanos.addAndGet(Duration.ofSeconds(stalledSeconds).toNanos());
      connection.tick(false, stuck);
      connection.tick(false, stuck);
      assertThat(connection.isClosed()).isFalse();
      assertThat(node.isEjected()).as("left after three silent ticks").isEqualTo(ticksBefore > 0);

      connection.tick(false, stuck);
      assertThat(connection.isClosed()).isTrue();
      assertThat(node.isHealthy()).isFalse();
    }
  }
}
