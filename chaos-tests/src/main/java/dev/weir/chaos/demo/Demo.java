package dev.weir.chaos.demo;

import dev.weir.chaos.cluster.ClientConfigs;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.Eventually;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.demo.EventLog.Event;
import dev.weir.chaos.workload.ChatLoad;
import dev.weir.chaos.workload.LoadStats;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * A running demo: the cluster, a client in each region, and their load. Any thread may close it,
 * which stops everything that it started.
 */
final class Demo implements AutoCloseable {

  private static final long PAUSE_MILLIS = 10;
  private static final Duration FIRST_ANSWER = Duration.ofMinutes(1);
  private static final int WARM_SECONDS = 30;
  private static final double WARM_P99_MILLIS = 150;

  private record RegionLoad(
      RegionPlan region, WeirClient client, ChatLoad load, ServingRegions servingRegions) {}

  private final Ticker ticker;

  /** Split for each load, because two loads with the same seed would send the same texts. */
  private final SplittableRandom random;

  private final LocalCluster cluster;
  private final List<RegionPlan> regions;
  private final DemoFaults faults;
  private final EventLog events = new EventLog();
  private final List<RegionLoad> loads = new ArrayList<>();
  private final ScheduledExecutorService scheduler =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().daemon().name("demo-load").factory());
  private final ControlSocket control;
  private final CountDownLatch closing = new CountDownLatch(1);
  private volatile boolean closed;
  private long startedMillis;
  private long loadBegunNanos;
  private long intervalNanos;
  private volatile String lastLine = "no requests yet";

  private Demo(long begunNanos, Ticker ticker, LocalCluster cluster, DemoTopology topology) {
    this.ticker = ticker;
    this.random = new SplittableRandom(begunNanos);
    this.cluster = cluster;
    this.regions = topology.regions();
    this.faults = new DemoFaults(cluster, topology);
    this.control = ControlSocket.listen(this, cluster.directory());
  }

  /**
   * Starts the cluster and the load. Blocks until each region answers and is warm.
   *
   * @param requestsPerSecond per region; 0 for no load
   */
  static Demo start(
      DemoTopology topology,
      ClusterTuning tuning,
      int requestsPerSecond,
      Path directory,
      Ticker ticker,
      Consumer<String> progress) {
    long begun = ticker.nanos();
    LocalCluster cluster =
        LocalCluster.start(
            topology.regions(), tuning.withNodeJvm(topology.nodeJvm()), directory, progress);
    Demo demo = new Demo(begun, ticker, cluster, topology);
    try {
      if (requestsPerSecond > 0) {
        progress.accept("starting the load");
        demo.startLoad(topology.regions(), requestsPerSecond);
      }
    } catch (RuntimeException e) {
      demo.close();
      throw e;
    }
    demo.startedMillis = demo.millisSince(begun);
    return demo;
  }

  private void startLoad(List<RegionPlan> regions, int requestsPerSecond) {
    for (RegionPlan region : regions) {
      ClientConfig config = ClientConfigs.of(region, regions).withName("chat-" + region.region());
      WeirClient client =
          Eventually.untilAvailable(FIRST_ANSWER, () -> WeirClient.connect(config), ticker);
      // The load stands for many processes, whose reads meet only at the nodes.
      client.setReadSharing(false);
      Eventually.untilAvailable(FIRST_ANSWER, () -> client.channel(ChatLoad.HOT).latest(1), ticker);
      client.channel(ChatLoad.HOT).append(1, "welcome to " + region.region());
      var _ =
          client.nameChannels(
              new NameChannels(Map.of(ChatLoad.HOT, ChatLoad.HOT_NAME)), client.call());
      ChatLoad load = loadOf(client, requestsPerSecond);
      loads.add(new RegionLoad(region, client, load, new ServingRegions(region, regions)));
    }
    warmUp(requestsPerSecond);
    loadBegunNanos = ticker.nanos();
    intervalNanos = loadBegunNanos;
    loads.forEach(load -> load.load().start(scheduler));
  }

  private ChatLoad loadOf(WeirClient client, int requestsPerSecond) {
    return new ChatLoad(client, DemoPlan.load(requestsPerSecond), random.split(), ticker);
  }

  /**
   * Runs an uncounted load until one second is fast and free of errors, for 30 s at most. Cold
   * processes are slow enough to trigger a failover.
   */
  private void warmUp(int requestsPerSecond) {
    List<ChatLoad> warming =
        loads.stream().map(load -> loadOf(load.client(), requestsPerSecond)).toList();
    try {
      warming.forEach(load -> load.start(scheduler));
      for (int second = 0; second < WARM_SECONDS; second++) {
        Eventually.sleep(Duration.ofSeconds(1), ticker);
        List<LoadStats> seconds = warming.stream().map(ChatLoad::interval).toList();
        if (seconds.stream().allMatch(Demo::isWarm)) {
          return;
        }
      }
    } finally {
      warming.forEach(ChatLoad::close);
    }
  }

  private static boolean isWarm(LoadStats second) {
    return second.errors() == 0 && second.reads() > 0 && second.readMillis(99) < WARM_P99_MILLIS;
  }

  /** Returns how long the start took. */
  long startedMillis() {
    return startedMillis;
  }

  List<String> inventory() {
    return cluster.inventory();
  }

  Path directory() {
    return cluster.directory();
  }

  /** Emits a status line each second, until the demo is closed or {@code limit} has passed. */
  void watch(Optional<Duration> limit, Consumer<String> line) throws InterruptedException {
    while (!closing.await(1, TimeUnit.SECONDS)) {
      var _ = nextSecond();
      line.accept(lastLine);
      if (limit.isPresent() && ticker.nanos() - loadBegunNanos >= limit.get().toNanos()) {
        return;
      }
    }
  }

  /**
   * Evaluates the requests since the last call. Call once a second, always on the same thread.
   *
   * @return by the clients' home region, any change in which regions serve them
   */
  Map<String, String> nextSecond() {
    long now = ticker.nanos();
    double seconds = (now - intervalNanos) / 1e9;
    intervalNanos = now;
    Map<String, String> changes = new LinkedHashMap<>();
    LoadStats total = new LoadStats();
    long second = TimeUnit.NANOSECONDS.toSeconds(now - loadBegunNanos);
    StringBuilder line = new StringBuilder("%02d:%02d".formatted(second / 60, second % 60));
    for (RegionLoad load : loads) {
      LoadStats interval = load.load().interval();
      line.append("  ").append(describe(load.region(), interval, seconds));
      String name = load.region().region().name();
      load.servingRegions().update(interval::answeredBy).ifPresent(what -> changes.put(name, what));
      total.add(load.load().total());
    }
    line.append("  errors ").append(total.errors());
    lastLine = total.errors() == 0 ? line.toString() : line + " " + total.errorsByCode();
    return changes;
  }

  private static String describe(RegionPlan region, LoadStats interval, double seconds) {
    return "%s %4.0f reads/s %3.0f appends/s p99 %5.1f ms"
        .formatted(
            region.region(),
            interval.reads() / seconds,
            interval.appends() / seconds,
            interval.readMillis(99));
  }

  /** Returns the status line of the last second. */
  String lastLine() {
    return lastLine;
  }

  List<RegionPlan> regions() {
    return regions;
  }

  /** Injects or heals a fault, and adds it to the event log. */
  void applyFault(PromptCommand command, String who, Instant now) {
    if (closed) {
      return;
    }
    events.append(new Event(now, who, command.word()));
    switch (command) {
      case PromptCommand.Kill kill -> faults.kill(kill.target());
      case PromptCommand.Slow slow -> faults.slow(slow.target());
      case PromptCommand.Freeze freeze -> faults.freeze(freeze.target());
      case PromptCommand.Spoil spoil -> faults.spoil(spoil.target());
      case PromptCommand.Restart restart -> faults.restart(restart.target());
      case PromptCommand.Cut cut -> faults.cut(cut);
      case PromptCommand.Heal _ -> faults.heal();
      default -> throw WeirException.invalid("'%s' is not a fault".formatted(command.word()));
    }
  }

  DemoFaults faults() {
    return faults;
  }

  EventLog events() {
    return events;
  }

  /** Stops the load, waits for the requests in flight, and returns the totals. */
  DemoReport report() throws InterruptedException {
    loads.forEach(load -> load.load().close());
    double seconds = millisSince(loadBegunNanos) / 1_000.0;
    long deadlineNanos = ticker.nanos() + DemoPlan.TIMEOUT.multipliedBy(2).toNanos();
    while (inFlight() > 0 && ticker.nanos() < deadlineNanos) {
      closing.await(PAUSE_MILLIS, TimeUnit.MILLISECONDS);
    }
    LoadStats total = new LoadStats();
    loads.forEach(load -> total.add(load.load().total()));
    return new DemoReport(startedMillis, seconds, total);
  }

  private long inFlight() {
    return loads.stream().mapToLong(load -> load.load().inFlight()).sum();
  }

  private long millisSince(long nanos) {
    return TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - nanos);
  }

  @Override
  public synchronized void close() {
    closing.countDown();
    if (!closed) {
      closed = true;
      loads.forEach(load -> load.load().close());
      scheduler.shutdownNow();
      loads.forEach(load -> load.client().close());
      control.close();
      faults.close();
      cluster.close();
    }
  }
}
