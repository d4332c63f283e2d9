package dev.weir.node.proxy.upstream;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.foundation.eventloops.Activity;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.requests.RetryBudget;
import dev.weir.node.proxy.routing.Ring;
import dev.weir.node.proxy.routing.Sharding;
import dev.weir.node.proxy.statements.PreparedStatements;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class DatabaseConnectorTest {
  /** Leaves each shard seven source ports. */
  private static final int SHARDS = 2_048;

  @Test
  void moreNodesThanAShardHasSourcePorts_allGetTheirShardAwarePort() throws IOException {
    var database =
        new Database(
            "eu",
            List::of,
            Optional.empty(),
            false,
            new RetryBudget(0),
            Ring.UNKNOWN,
            Optional.empty());
    var limits = new DatabasePools.Limits(Duration.ofSeconds(10), 1, _ -> 1, FailurePolicy.PERSIST);
    var counts = new DatabasePools.Counts(() -> {}, () -> {});
    List<ServerSocket> listeners = new ArrayList<>();
    try (var loops = EventLoops.start("ports-test", 1);
        var pools =
            new DatabasePools(
                database,
                limits,
                new PreparedStatements(1, () -> {}),
                counts,
                loops,
                () -> 0,
                new Activity())) {
      for (int node = 0; node < 20; node++) {
        listeners.add(new ServerSocket(0, 1, InetAddress.getLoopbackAddress()));

        assertThat(usesShardPort(pools, loops.loop(0), listeners.getLast()))
            .succeedsWithin(Duration.ofMinutes(1))
            .isEqualTo(true);
      }
    } finally {
      for (ServerSocket listener : listeners) {
        listener.close();
      }
    }
  }

  private static CompletableFuture<Boolean> usesShardPort(
      DatabasePools pools, EventLoop loop, ServerSocket listener) {
    var address = (InetSocketAddress) listener.getLocalSocketAddress();
    var node =
        new Coordinator(
            new Database.Node(new UUID(0, address.getPort()), address, "eu", "r1", true),
            "node",
            () -> 0);
    node.setSharding(
        Optional.of(
            new Sharding(0, SHARDS, 12, OptionalInt.of(address.getPort()), OptionalInt.empty())));
    var pooled =
        new PooledConnection(pools, new Login(4, List.of(), false), node, 1, loop, () -> {});
    var connected = new CompletableFuture<Boolean>();
    loop.execute(() ->
        pools
            .connector()
            .connect(
                node,
                1,
                loop,
                new DatabaseConnection(pools, node, loop, 4, pooled),
                sourcePort -> connected.complete(sourcePort > 0)));
    return connected;
  }
}
