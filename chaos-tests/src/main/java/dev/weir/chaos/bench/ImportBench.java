package dev.weir.chaos.bench;

import dev.weir.chaos.bench.rival.BareDriver;
import dev.weir.chaos.cluster.ClusterTuning;
import dev.weir.chaos.cluster.LocalCluster;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.cluster.RegionPlan;
import dev.weir.client.ClientConfig;
import dev.weir.client.WeirClient;
import dev.weir.messages.Ticker;
import dev.weir.node.embedded.CassandraMember;
import dev.weir.node.importer.CheckpointFile;
import dev.weir.node.importer.ImportListener;
import dev.weir.node.importer.ImportOptions;
import dev.weir.node.importer.ImportSummary;
import dev.weir.node.importer.Importer;
import dev.weir.node.importer.format.ImportSource;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.Region;
import java.io.ByteArrayInputStream;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/**
 * Compares an import through a node with single inserts by the bare driver. Both use the same
 * messages, database and concurrency, in alternating rounds.
 */
final class ImportBench {

  static final double TARGET = 0.8;
  private static final int WARM_UP_MESSAGES = 20_000;
  private static final NodeAddress NODE = new NodeAddress("127.0.0.1", 7460);
  private static final String DATABASE = "127.0.1.9";
  private static final Region REGION = new Region("eu");

  /**
   * The size of the benchmark.
   *
   * @param messages per round
   * @param rounds per contender
   * @param concurrency requests in flight per contender
   */
  record Plan(int messages, int rounds, int concurrency) {}

  /** Messages per second in each round. */
  record Result(Plan plan, List<Double> weir, List<Double> driver) {}

  private final Plan plan;
  private final Ticker ticker;
  private final Consumer<String> progress;

  ImportBench(Plan plan, Ticker ticker, Consumer<String> progress) {
    this.plan = plan;
    this.ticker = ticker;
    this.progress = progress;
  }

  /** Starts a database and a node, measures, and stops them. */
  Result run(Path directory) throws InterruptedException {
    RegionPlan region =
        new RegionPlan(REGION, 0, DATABASE, List.of(NodePlan.local("bench", NODE.port())));
    try (LocalCluster _ =
            LocalCluster.start(List.of(region), ClusterTuning.FAST, directory, progress);
        WeirClient client = WeirClient.connect(ClientConfig.of(NODE.toString()));
        BareDriver driver =
            new BareDriver(
                new InetSocketAddress(DATABASE, CassandraMember.CQL_PORT), REGION.name())) {
      progress.accept("warming up");
      driver(driver, GeneratedHistory.of("warm-d", WARM_UP_MESSAGES, 1));
      weir(client, GeneratedHistory.of("warm-w", WARM_UP_MESSAGES, 1));
      return measure(client, driver);
    }
  }

  private Result measure(WeirClient client, BareDriver driver) throws InterruptedException {
    List<Double> drivers = new ArrayList<>();
    List<Double> weirs = new ArrayList<>();
    for (int round = 1; round <= plan.rounds(); round++) {
      drivers.add(driver(driver, GeneratedHistory.of("d" + round, plan.messages(), round)));
      weirs.add(weir(client, GeneratedHistory.of("w" + round, plan.messages(), round)));
      progress.accept(
          "round %d: bare driver %.0f/s, weir %.0f/s, ratio %.2f"
              .formatted(
                  round, drivers.getLast(), weirs.getLast(), weirs.getLast() / drivers.getLast()));
    }
    return new Result(plan, weirs, drivers);
  }

  private double driver(BareDriver driver, GeneratedHistory history) throws InterruptedException {
    long begun = ticker.nanos();
    insert(driver, history);
    return history.size() * 1e9 / (ticker.nanos() - begun);
  }

  private void insert(BareDriver driver, GeneratedHistory history) throws InterruptedException {
    Semaphore inFlight = new Semaphore(plan.concurrency());
    AtomicInteger failures = new AtomicInteger();
    for (int i = 0; i < history.size(); i++) {
      inFlight.acquire();
      var _ =
          driver
              .insert(history.channel(i), history.id(i), history.contents()[i])
              .whenComplete((done, failure) -> {
                failures.addAndGet(failure == null ? 0 : 1);
                inFlight.release();
              });
    }
    inFlight.acquire(plan.concurrency());
    if (failures.get() > 0) {
      throw new IllegalStateException(failures + " inserts failed: no figure can be given");
    }
  }

  private double weir(WeirClient client, GeneratedHistory history) {
    byte[] lines = history.jsonLines();
    Importer importer =
        new Importer(
            client,
            client::call,
            ImportOptions.DEFAULT.withConcurrency(plan.concurrency()),
            ImportListener.NONE,
            ticker,
            new SplittableRandom(1));
    long begun = ticker.nanos();
    ImportSummary summary =
        importer.run(
            ImportSource.of("bench", new ByteArrayInputStream(lines)), CheckpointFile.none());
    long nanos = ticker.nanos() - begun;
    if (summary.added() != history.size()) {
      throw new IllegalStateException(
          "%d of %d messages were imported: no figure can be given"
              .formatted(summary.added(), history.size()));
    }
    return history.size() * 1e9 / nanos;
  }
}
