package dev.weir.chaos.bench;

import com.datastax.oss.driver.api.core.cql.AsyncResultSet;
import dev.weir.chaos.bench.load.AlternatingRounds;
import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.CpuTime;
import dev.weir.chaos.bench.load.LoadGenerator;
import dev.weir.chaos.bench.load.OpenLoopLoad;
import dev.weir.chaos.bench.load.RequestSender;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.chaos.bench.rival.BareDriver;
import dev.weir.chaos.cluster.ClientConfigs;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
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
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/**
 * One node and one database in separate processes, with a Weir client and a bare driver in this
 * process. Measures contenders against them and collects the report.
 *
 * <p>Both clients complete their futures on the thread that reads the socket, because the driver
 * always does.
 */
final class SideBySideSetup implements AutoCloseable {

  static final String WEIR = "weir";
  static final String BARE = "bare driver";
  static final int PORT = 7_470;
  static final String DATABASE = "127.0.1.10";
  private static final Duration TIMEOUT = Duration.ofSeconds(30);
  private static final ClientConfig.Limits LIMITS = new ClientConfig.Limits(20_000, 64 << 20, 3);
  private static final long BUCKET_MILLIS = Duration.ofDays(10).toMillis();
  private static final long MESSAGE_AGE_MILLIS = Duration.ofHours(1).toMillis();
  private static final int FILL_CONCURRENCY = 256;
  private static final long AUTHOR = 7;

  /** Limits high enough that the node accepts all callers on one connection. */
  private static final Map<String, String> SETTINGS =
      Map.of(
          "limits.in-flight", "20000",
          "limits.connection-in-flight", "20000",
          "limits.connections", "20000");

  private final RegionPlan region = RegionUnderLoad.plan(1, PORT, DATABASE).with(SETTINGS);
  private final SidesTable sides = new SidesTable();
  private final List<MeasuredRatio> ratios = new ArrayList<>();
  private final CommandContext context;
  private final Ticker ticker;
  private final LocalCluster cluster;
  private final WeirClient client;
  private final BareDriver driver;
  private final AlternatingRounds rounds;
  private final long firstMillis;

  /** Starts the database, the node and both clients. Blocks until they are ready. */
  SideBySideSetup(CommandContext context, BenchOptions options, RoundPlan defaults)
      throws IOException {
    this.context = context;
    ticker = context.ticker();
    Consumer<String> progress = BenchScenario.progress(context);
    ClusterTuning tuning = ClusterTuning.FAST.withNodeJvm(options.nodeJvm());
    cluster = LocalCluster.start(List.of(region), tuning, BenchScenario.directory(), progress);
    try {
      client =
          WeirClient.connect(
              ClientConfigs.of(region)
                  .withTimeout(TIMEOUT)
                  .withLimits(LIMITS)
                  .withCallbacks(Runnable::run));
      driver =
          new BareDriver(
              new InetSocketAddress(DATABASE, CassandraMember.CQL_PORT), region.region().name());
      rounds =
          new AlternatingRounds(
              options.plan(defaults),
              new CpuTime.Meter(pid(), cluster.databasePid(region)),
              ticker,
              progress);
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
    long now = context.clock().millis();
    long intoBucket = Math.floorMod(now - MessageId.EPOCH_MILLIS, BUCKET_MILLIS);
    firstMillis = now - Math.min(intoBucket, MESSAGE_AGE_MILLIS);
  }

  static Contender weir(RequestSender requests) {
    return new Contender(WEIR, requests);
  }

  static Contender bare(RequestSender requests) {
    return new Contender(BARE, requests);
  }

  static ChannelId channel(long number) {
    return ChannelId.ofName("bench-" + number);
  }

  static String content(long number) {
    return "message " + number + " lorem ipsum dolor sit amet, consectetur adipiscing elit";
  }

  /** Returns a stored message's id. It is the same in every channel and lies in today's bucket. */
  MessageId id(long message) {
    return MessageId.of(firstMillis + message, 0, MessageId.IMPORT_WORKER, 0);
  }

  /** Stores a bucket index entry and {@code messages} messages in each of the first channels. */
  void fill(int channels, int messages) {
    BenchScenario.progress(context)
        .accept("filling %d channels with %d messages".formatted(channels, messages));
    long perChannel = messages + 1L;
    RequestSender inserts =
        n -> {
          ChannelId channel = channel(n / perChannel);
          long message = n % perChannel - 1;
          Supplier<CompletionStage<AsyncResultSet>> insert =
              () ->
                  message < 0
                      ? driver.index(channel, id(0))
                      : driver.insert(channel, id(message), content(message));
          // Retries once, because a freshly started database may stall briefly.
          return insert.get().exceptionallyCompose(_ -> insert.get());
        };
    inserts.sendAll(channels * perChannel, FILL_CONCURRENCY);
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

  CompletionStage<Page> read(ChannelId channel, Slice slice, int limit) {
    return client.history(new History(channel, slice, limit), call());
  }

  /** Reads the newest page with the bare driver. */
  CompletionStage<List<Message>> readBare(ChannelId channel, int limit) {
    return driver.newest(channel, id(0), limit);
  }

  CompletionStage<?> append(ChannelId channel, MessageId id, String content) {
    return client.append(new Append(channel, id, AUTHOR, Body.of(content)), call());
  }

  AlternatingRounds rounds() {
    return rounds;
  }

  NodePlan node() {
    return region.nodes().getFirst();
  }

  NodeMetrics metrics() {
    return NodeMetrics.of(node());
  }

  long pid() {
    return cluster.pid(node().id());
  }

  Map<String, List<RoundResult>> measureCallers(int callers, Contender... contenders) {
    return measure(callers + " callers", new ClosedLoopLoad(callers), contenders);
  }

  Map<String, List<RoundResult>> measureRate(double perSecond, Contender... contenders) {
    return measure("%.0f/s".formatted(perSecond), new OpenLoopLoad(perSecond), contenders);
  }

  /** Applies a load to the contenders in turns, and adds their medians to the report. */
  Map<String, List<RoundResult>> measure(
      String label, LoadGenerator load, Contender... contenders) {
    Map<String, List<RoundResult>> results = rounds.run(label, load, List.of(contenders));
    sides.add(label, results);
    return results;
  }

  /** Adds the ratio of Weir's value to the bare driver's to the report. */
  void compare(
      String id,
      String what,
      Map<String, List<RoundResult>> results,
      ToDoubleFunction<RoundResult> value,
      Threshold target) {
    List<Double> weir = SidesTable.values(results, WEIR, value);
    List<Double> bare = SidesTable.values(results, BARE, value);
    add(MeasuredRatio.of(id, what + ", weir ÷ bare driver", weir, bare, target));
  }

  void add(MeasuredRatio ratio) {
    ratios.add(ratio);
  }

  /** Prints the report and returns the exit status. */
  int report(String scenario, ResultTable... more) {
    List<ResultTable> tables = new ArrayList<>(List.of(more));
    tables.addFirst(sides.table());
    return new BenchReport(scenario, ratios, tables, rounds.warnings()).print(context.output());
  }

  @Override
  public void close() {
    client.close();
    driver.close();
    cluster.close();
  }
}
