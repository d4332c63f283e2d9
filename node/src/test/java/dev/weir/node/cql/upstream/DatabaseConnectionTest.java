package dev.weir.node.cql.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cql.routing.Ring;
import dev.weir.node.cql.statements.PreparedStatements;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.requests.RetryBudget;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class DatabaseConnectionTest {
  @Test
  void silence_countsOnlyOnceTheEventLoopCouldHaveReadAnAnswer() {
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
    var limits = new DatabasePools.Limits(Duration.ofSeconds(10), 1, 1, false);
    var counts = new DatabasePools.Counts(() -> {}, () -> {});
    try (var loops = EventLoops.start("silence-test", 1);
        var pools =
            new DatabasePools(
                database, limits, new PreparedStatements(), counts, loops, nanos::get)) {
      Coordinator node = pools.coordinators().all().getFirst();
      var listener =
          new PooledConnection(
              pools, new Login(4, List.of(), false), node, 0, loops.loop(0), () -> {});
      var connection = new DatabaseConnection(pools, node, loops.loop(0), 4, listener);
      connection.onConnecting();

      nanos.addAndGet(Duration.ofSeconds(6).toNanos());
      connection.tick(false);
      connection.tick(false);
      assertThat(connection.isClosed()).isFalse();
      assertThat(node.isHealthy()).isTrue();

      connection.tick(false);
      assertThat(connection.isClosed()).isTrue();
      assertThat(node.isHealthy()).isFalse();
    }
  }
}
