package dev.weir.node.store;

import com.datastax.oss.driver.api.core.ConsistencyLevel;
import com.datastax.oss.driver.api.core.config.DriverExecutionProfile;
import com.datastax.oss.driver.api.core.cql.Statement;
import com.datastax.oss.driver.api.core.metadata.Node;
import com.datastax.oss.driver.api.core.session.Request;
import com.datastax.oss.driver.api.core.tracker.RequestTracker;
import dev.weir.topology.NodeAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.stream.IntStream;

/**
 * Keeps a histogram of the driver's latencies for each database node. It leaves out statements that
 * wait for remote regions or for Paxos, because those are slow at any node. Thread-safe.
 */
final class CoordinatorLatencies implements RequestTracker {

  /** Further nodes are ignored until the next {@link #take}. */
  private static final int MAX_NODES = 1_024;

  /** Each bucket's upper bound is 9 % above its lower one. */
  private static final double BUCKET_WIDTH = Math.log(2) / 8;

  /** From 1 µs to a minute. */
  private static final int BUCKETS = 208;

  private static final double NANOS_PER_MICRO = 1_000;

  /** Keyed by address, because each session has its own {@link Node} objects. */
  private volatile Map<InetSocketAddress, AtomicLongArray> histograms = new ConcurrentHashMap<>();

  @Override
  public void onNodeSuccess(
      Request request, long nanos, DriverExecutionProfile profile, Node node, String logPrefix) {
    if (request instanceof Statement<?> statement
        && isLocal(statement)
        && node.getEndPoint().resolve() instanceof InetSocketAddress address) {
      record(address, nanos);
    }
  }

  private static boolean isLocal(Statement<?> statement) {
    ConsistencyLevel level = statement.getConsistencyLevel();
    return level != null && level.isDcLocal() && statement.getSerialConsistencyLevel() == null;
  }

  void record(InetSocketAddress node, long nanos) {
    Map<InetSocketAddress, AtomicLongArray> current = histograms;
    AtomicLongArray histogram = current.get(node);
    if (histogram == null) {
      if (current.size() >= MAX_NODES) {
        return;
      }
      histogram = current.computeIfAbsent(node, _ -> new AtomicLongArray(BUCKETS));
    }
    long bucket = (long) (Math.log(nanos / NANOS_PER_MICRO) / BUCKET_WIDTH);
    histogram.incrementAndGet(Math.clamp(bucket, 0, BUCKETS - 1));
  }

  /** Returns the latencies since the last call. A statement that ends meanwhile may be missed. */
  List<CoordinatorLatency> take() {
    Map<InetSocketAddress, AtomicLongArray> taken = histograms;
    histograms = new ConcurrentHashMap<>();
    return taken.entrySet().stream().map(each -> summary(each.getKey(), each.getValue())).toList();
  }

  private static CoordinatorLatency summary(InetSocketAddress node, AtomicLongArray histogram) {
    long total = IntStream.range(0, BUCKETS).mapToLong(histogram::get).sum();
    int bucket = 0;
    long seen = histogram.get(0);
    while (2 * seen < total) {
      seen += histogram.get(++bucket);
    }
    double micros = Math.exp((bucket + 0.5) * BUCKET_WIDTH);
    return new CoordinatorLatency(
        new NodeAddress(node.getAddress().getHostAddress(), node.getPort()),
        total,
        Duration.ofNanos(Math.round(micros * NANOS_PER_MICRO)));
  }

  @Override
  public void close() {}
}
