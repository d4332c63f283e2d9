package dev.weir.chaos.runs;

import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.chaos.history.HistoryFile;
import dev.weir.chaos.hostfaults.WallClock;
import dev.weir.chaos.nemesis.Certificates;
import dev.weir.chaos.nemesis.DatabaseProxy;
import dev.weir.chaos.nemesis.Instruments;
import dev.weir.chaos.nemesis.TwoRegions;
import dev.weir.chaos.nemesis.faults.Scene;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.topology.NodeId;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The cluster shared by consecutive runs. Faults target eu, which has three nodes and a database
 * proxy; us has two nodes. Each run heals its faults.
 */
public final class Testbed implements AutoCloseable {

  /** The nodes' initial retry budget, kept small so that excess retries show. */
  static final int RETRY_CREDIT = 50;

  private static final int EU_NODES = 3;
  private static final int US_NODES = 2;
  private static final long PROXY_SEED = 1;

  private final TwoRegions regions;
  private final Instruments instruments;
  private final Path records;
  private final Ticker ticker;
  private int runs;

  private Testbed(TwoRegions regions, Instruments instruments, Path records, Ticker ticker) {
    this.regions = regions;
    this.instruments = instruments;
    this.records = records;
    this.ticker = ticker;
  }

  /**
   * Starts the cluster and blocks until all nodes serve.
   *
   * @param instead an optional folder of classes that override the nodes' own
   * @param directory holds databases, configurations and logs
   * @param records receives each run's result and history
   */
  public static Testbed start(
      Optional<Path> instead,
      Path directory,
      Path records,
      Ticker ticker,
      Consumer<String> progress) {
    Certificates certificates = Certificates.in(directory.resolve("certificates"));
    Map<String, String> settings =
        new HashMap<>(certificates.settings(certificates.sign(Scene.KEYS, "-1d", 3)));
    settings.put("cluster.hold-down", "1s");
    settings.put("failover.retry-credit", Integer.toString(RETRY_CREDIT));
    List<DatabaseProxy> proxies = new ArrayList<>();
    Optional<WallClock> clock = clock(directory.resolve("clock"), progress);
    ClusterTuning tuning = tuning(clock);
    try {
      TwoRegions regions =
          TwoRegions.start(
              new TwoRegions.Shape(
                  EU_NODES,
                  US_NODES,
                  instead.map(tuning::instead).orElse(tuning),
                  plan -> plan.number() == 0 ? proxied(plan, settings, proxies) : settings),
              directory,
              ticker,
              progress);
      return new Testbed(
          regions, new Instruments(proxies.getFirst(), certificates, clock), records, ticker);
    } catch (RuntimeException e) {
      proxies.forEach(DatabaseProxy::close);
      throw e;
    }
  }

  /** Starts a database proxy, adds it to the list and returns node settings that use it. */
  private static Map<String, String> proxied(
      RegionPlan plan, Map<String, String> settings, List<DatabaseProxy> proxies) {
    DatabaseProxy proxy = DatabaseProxy.before(plan, PROXY_SEED);
    proxies.add(proxy);
    Map<String, String> all = new HashMap<>(settings);
    all.putAll(proxy.settings());
    return all;
  }

  private static Optional<WallClock> clock(Path offset, Consumer<String> progress) {
    try {
      return Optional.of(WallClock.controlledBy(offset));
    } catch (WeirException e) {
      progress.accept(e.getMessage());
      return Optional.empty();
    }
  }

  private static ClusterTuning tuning(Optional<WallClock> clock) {
    List<String> flags = new ArrayList<>(ClusterTuning.SMALL.nodeJvm());
    flags.add(DatabaseProxy.NODE_FLAG);
    Map<NodeId, ClusterTuning.Special> special = new HashMap<>();
    special.put(new NodeId("eu-1"), ClusterTuning.Special.DEBUGGABLE);
    clock.ifPresent(own ->
        special.put(Instruments.MISTIMED, new ClusterTuning.Special(List.of(), own.environment())));
    return new ClusterTuning(ClusterTuning.SMALL.database(), flags, special, List.of());
  }

  /** Runs a schedule; blocks until all is healed and checked. */
  public Finding run(Schedule schedule) throws InterruptedException {
    runs++;
    try (ChaosRun run = new ChaosRun(this, schedule, runs)) {
      Finding finding = run.run();
      String name = "%02d-%s".formatted(runs, schedule.name().replace(' ', '-'));
      HistoryFile.write(records.resolve(name + ".tsv.gz"), run.history(), run.faultNanos());
      Files.writeString(records.resolve(name + ".txt"), finding.told() + "\n");
      return finding;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  TwoRegions regions() {
    return regions;
  }

  Instruments instruments() {
    return instruments;
  }

  Ticker ticker() {
    return ticker;
  }

  @Override
  public void close() {
    try {
      regions.close();
    } finally {
      instruments.database().close();
    }
  }
}
