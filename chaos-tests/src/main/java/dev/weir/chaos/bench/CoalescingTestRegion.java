package dev.weir.chaos.bench;

import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.Freeze;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Ticker;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * A region of three nodes that accepts bursts of 10,000 requests. An optional isolated node uses
 * the same database, knows no peers and therefore owns all ranges too.
 */
final class CoalescingTestRegion implements AutoCloseable {

  private static final int NODES = 3;
  private static final int BASE_PORT = 7_440;
  private static final String DATABASE = "127.0.1.7";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ClientConfig.Limits LIMITS = new ClientConfig.Limits(20_000, 64 << 20, 3);

  /** Long enough that clients do not retry elsewhere while a node works through a burst. */
  private static final Duration SUSPECT_AFTER = Duration.ofSeconds(5);

  /**
   * With these settings a burst hits no limit and outlasts the frozen database. All reads during
   * the freeze may join one flight.
   */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "limits.in-flight", "20000",
          "limits.adaptive", "false",
          "flights.join-cut-off", "5s",
          "database.request-timeout", "20s",
          "cluster.hold-down", "1s");

  private final RegionPlan plan = RegionUnderLoad.plan(NODES, BASE_PORT, DATABASE).with(SETTINGS);
  private final NodePlan isolatedNode = NodePlan.local("stranger", BASE_PORT + NODES);
  private final LocalCluster cluster;
  private final Ticker ticker;

  private CoalescingTestRegion(Path directory, Ticker ticker, Consumer<String> progress) {
    this.ticker = ticker;
    this.cluster = LocalCluster.start(List.of(plan), ClusterTuning.FAST, directory, progress);
  }

  /** Starts the three nodes and blocks until they share one range table. */
  static CoalescingTestRegion start(Path directory, Ticker ticker, Consumer<String> progress) {
    CoalescingTestRegion region = new CoalescingTestRegion(directory, ticker, progress);
    try {
      RegionUnderLoad.awaitOneTable(region.nodes(), 0, ticker);
      return region;
    } catch (RuntimeException e) {
      region.close();
      throw e;
    }
  }

  /** Returns the three nodes, without the isolated one. */
  List<NodePlan> nodes() {
    return plan.nodes();
  }

  NodePlan isolatedNode() {
    return isolatedNode;
  }

  /** Starts the isolated node and blocks until it owns all ranges. */
  void startIsolatedNode() {
    cluster.start(
        new RegionPlan(plan.region(), plan.number(), plan.databaseAddress(), List.of(isolatedNode))
            .with(SETTINGS),
        isolatedNode);
    Eventually.await(
        "the isolated node to own all ranges",
        () -> NodeMetrics.of(isolatedNode).owned() == 4_096,
        ticker);
  }

  Freeze freezeDatabase() {
    return cluster.faults().freezeDatabase(plan);
  }

  void kill(NodePlan node) {
    cluster.faults().kill(node.id());
  }

  void restart(NodePlan node) {
    cluster.start(plan, node);
  }

  /** Connects a client that sends every read, so that the nodes do the coalescing. */
  static WeirClient clientOf(List<NodePlan> nodes) {
    WeirClient client =
        WeirClient.connect(
            ClientConfig.of(nodes.stream().map(NodePlan::listen).toList())
                .withTimeout(TIMEOUT)
                .withLimits(LIMITS)
                .withConnecting(patient(ClientConfig.Connecting.DEFAULT)));
    client.setReadSharing(false);
    return client;
  }

  private static ClientConfig.Connecting patient(ClientConfig.Connecting usual) {
    return new ClientConfig.Connecting(
        usual.timeout(),
        usual.attemptTimeout(),
        usual.minBackoff(),
        usual.maxBackoff(),
        usual.pingInterval(),
        SUSPECT_AFTER);
  }

  /** Sums a metric over nodes. */
  static long sum(List<NodePlan> nodes, String series) {
    return nodes.stream().mapToLong(node -> (long) NodeMetrics.of(node).value(series)).sum();
  }

  @Override
  public void close() {
    cluster.close();
  }
}
