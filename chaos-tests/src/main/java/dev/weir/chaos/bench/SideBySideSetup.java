package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.CpuTime;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.rival.BareDriver;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.messages.Ticker;
import dev.weir.node.cli.CommandContext;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;

/**
 * One node and one database in separate processes, with a Weir client and a bare driver in this
 * process. Both clients complete their futures on the thread that reads the socket, because the
 * driver always does.
 */
final class SideBySideSetup implements AutoCloseable {

  private static final int PORT = 7_470;
  private static final String DATABASE = "127.0.1.10";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ClientConfig.Limits LIMITS = new ClientConfig.Limits(20_000, 64 << 20, 3);

  /** Limits high enough that the node accepts all callers on one connection. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "limits.in-flight", "20000",
          "limits.connection-in-flight", "20000",
          "limits.connections", "20000");

  private final RegionPlan region = RegionUnderLoad.plan(1, PORT, DATABASE).with(SETTINGS);
  private final Ticker ticker;
  private final Consumer<String> progress;
  private final LocalCluster cluster;
  private final WeirClient client;
  private final BareDriver driver;
  private final BenchChannels channels;

  private SideBySideSetup(CommandContext context, BenchOptions options) throws IOException {
    ticker = context.ticker();
    progress = BenchScenario.progress(context);
    cluster =
        LocalCluster.start(
            List.of(region),
            ClusterTuning.FAST.withNodeJvm(options.nodeJvm()),
            BenchScenario.directory(),
            progress);
    try {
      client =
          WeirClient.connect(
              ClientConfig.of(region.nodes().stream().map(NodePlan::listen).toList())
                  .withTimeout(TIMEOUT)
                  .withLimits(LIMITS)
                  .withCallbacks(Runnable::run));
      driver =
          new BareDriver(
              new InetSocketAddress(DATABASE, CassandraMember.CQL_PORT), region.region().name());
      channels = new BenchChannels(driver, context.clock().millis());
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  /** Starts the database, the node and both clients. Blocks until they are ready. */
  static SideBySideSetup start(CommandContext context, BenchOptions options) throws IOException {
    return new SideBySideSetup(context, options);
  }

  /** Stores {@code messages} messages in each of the first {@code howMany} channels. Blocks. */
  void fill(int howMany, int messages) throws InterruptedException {
    progress.accept("filling %d channels with %d messages".formatted(howMany, messages));
    channels.fill(howMany, messages);
  }

  BenchChannels channels() {
    return channels;
  }

  WeirClient client() {
    return client;
  }

  BareDriver driver() {
    return driver;
  }

  Call call() {
    return Call.by(Deadline.in(TIMEOUT, ticker));
  }

  /** Reads a page through Weir. */
  CompletionStage<Page> read(ChannelId channel, Slice slice, int limit) {
    return client.history(new History(channel, slice, limit), call());
  }

  /** Reads the newest page with the bare driver. */
  CompletionStage<List<Message>> readBare(ChannelId channel, int limit) {
    return driver.newest(channel, last(), limit);
  }

  /** Returns an id in the bucket that holds all messages. */
  MessageId last() {
    return channels.id(0);
  }

  NodePlan node() {
    return region.nodes().getFirst();
  }

  NodeMetrics metrics() {
    return NodeMetrics.of(node());
  }

  /** Returns the node's process id. */
  long pid() {
    return cluster.pid(node().id());
  }

  AlternatingRounds rounds(RoundPlan plan) {
    return new AlternatingRounds(
        plan, new CpuTime.Meter(pid(), cluster.databasePid(region)), ticker, progress);
  }

  @Override
  public void close() {
    client.close();
    driver.close();
    cluster.close();
  }
}
