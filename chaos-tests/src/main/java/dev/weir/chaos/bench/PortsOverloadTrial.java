package dev.weir.chaos.bench;

import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.InvalidMeasurementException;
import dev.weir.chaos.bench.load.JitActivity;
import dev.weir.chaos.bench.load.OpenLoopLoad;
import dev.weir.chaos.bench.load.RequestSender;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.BenchReport;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.report.ResultTable;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.chaos.bench.rival.ChatApplication;
import dev.weir.chaos.bench.rival.CrowdStatements;
import dev.weir.client.WeirClient;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import dev.weir.messages.Ticker;
import dev.weir.node.cli.command.CommandContext;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.Consumer;

/**
 * Overloads a throttled database through both ports of a node with default settings. Even requests
 * are native and odd ones CQL. Each reads a page at its own cursor, so that none share a query.
 */
final class PortsOverloadTrial {

  private static final int CHANNELS = 500;
  private static final int CONNECTIONS = 8;
  private static final double MIN_SHARE_PERCENT = 25;
  private static final double STEADY = 0.9;

  /** With fewer callers, the database stays below its best rate. */
  private static final ClosedLoopLoad SATURATING = new ClosedLoopLoad(128);

  /** More callers would keep the database's JIT compilers off the CPUs. */
  private static final ClosedLoopLoad WARMING = new ClosedLoopLoad(8);

  private static final int MAX_WARM_UP_STEPS = 25;

  /** Compilers that take more of a processor would use up much of the database's quota. */
  private static final double WARM = 0.02;

  /** Long, because a throttled database's rate varies by a tenth between short steps. */
  private static final Duration CAPACITY = Duration.ofSeconds(30);

  private static final Duration OVERLOADED = Duration.ofSeconds(60);
  private static final Duration STEP = Duration.ofSeconds(6);

  /** The Java driver's default timeout. A later answer is no goodput. */
  private static final Duration TIMEOUT = Duration.ofSeconds(2);

  /** Requests per second: offered, and answered in time on each port. */
  private record Rates(double offered, double nativePort, double cqlPort) {
    double good() {
      return nativePort + cqlPort;
    }
  }

  private final RequestSender reads;
  private final Ticker ticker;
  private final Consumer<String> progress;
  private final List<List<Object>> rows = new ArrayList<>();
  private final List<String> warnings = new ArrayList<>();

  private PortsOverloadTrial(RequestSender reads, CommandContext context) {
    this.reads = reads;
    ticker = context.ticker();
    progress = BenchScenario.progress(context);
  }

  /** Starts the processes, measures and stops them. Blocks. */
  static BenchReport run(CommandContext context, BenchOptions options) throws IOException {
    try (CqlSetup setup = new CqlSetup(context, options)) {
      CqlSetup.Endpoint endpoint = setup.start(Map.of());
      setup.fill(CHANNELS);
      List<WeirClient> clients = new ArrayList<>();
      try (ChatApplication application = CqlSetup.connect(endpoint.address(), CONNECTIONS)) {
        while (clients.size() < CONNECTIONS) {
          clients.add(WeirClient.connect(BenchRegion.clientConfig(List.of(endpoint.node()))));
        }
        var trial =
            new PortsOverloadTrial(
                reads(clients, new CrowdStatements(application), context), context);
        trial.warmUp(setup.meter().database().getFirst());
        try (var _ = setup.limitDatabase(ThrottledDatabaseRegion.DATABASE_SHARE)) {
          return trial.measure(options.window().orElse(OVERLOADED));
        }
      } finally {
        clients.forEach(WeirClient::close);
      }
    }
  }

  private static RequestSender reads(
      List<WeirClient> clients, CrowdStatements statements, CommandContext context) {
    int page = FilledChannels.PAGE;
    FilledChannels channels = new FilledChannels("ports", CHANNELS, page + 1, context.clock());
    channels.store(clients.getFirst(), clients.getFirst()::call);
    long newest = channels.messages().getLast().id().value();
    return n -> {
      long turn = n / 2;
      if (n % 2 == 1) {
        return statements.readBefore(statements.driver(), turn % CHANNELS, newest + n, page);
      }
      History read =
          new History(channels.channel(turn), Slice.before(new MessageId(newest + n)), page);
      return clients
          .get((int) (turn % CONNECTIONS))
          .history(read, Call.by(Deadline.in(TIMEOUT, context.ticker())));
    };
  }

  /** Runs until the database's compilers are idle, because it would speed up in the overload. */
  private void warmUp(long databasePid) {
    for (int step = 0; step < MAX_WARM_UP_STEPS; step++) {
      long before = JitActivity.nanos(databasePid);
      var _ = WARMING.run(reads, STEP, ticker);
      saturate("warm-up", STEP.dividedBy(3));
      if (JitActivity.nanos(databasePid) - before < WARM * STEP.toNanos()) {
        return;
      }
    }
    warnings.add("the database is not warm after %d steps".formatted(MAX_WARM_UP_STEPS));
  }

  private BenchReport measure(Duration length) {
    double capacity = saturate("capacity", CAPACITY);
    Rates during = offer("overloaded", OverloadScenario.OVERLOAD * capacity, length);
    offer("settling", OverloadScenario.NORMAL_LOAD * capacity, STEP);
    Rates settled = offer("settled", OverloadScenario.NORMAL_LOAD * capacity, STEP);
    // The database may have become faster meanwhile.
    double best = Math.max(capacity, saturate("capacity again", CAPACITY));
    List<MeasuredRatio> ratios =
        List.of(
            MeasuredRatio.single(
                "ports_goodput",
                "both ports: goodput in overload, %% of the best of %.0f/s".formatted(best),
                100 * during.good() / best,
                Threshold.atLeast(90)),
            MeasuredRatio.single(
                "ports_share",
                "both ports: the smaller share, % of the goodput",
                100 * Math.min(during.nativePort(), during.cqlPort()) / Math.max(1, during.good()),
                Threshold.atLeast(MIN_SHARE_PERCENT)),
            MeasuredRatio.single(
                "ports_settled",
                "both ports: goodput %d s later, %% of offered".formatted(STEP.toSeconds()),
                100 * settled.good() / settled.offered(),
                Threshold.atLeast(95)));
    List<String> columns =
        List.of(
            "phase",
            "offered_per_second",
            "native_per_second",
            "cql_per_second",
            "late",
            "failures",
            "p99_millis");
    if (capacity < STEADY * best) {
      warnings.add(
          "the database became faster, so the load was %.1f times its capacity"
              .formatted(during.offered() / best));
    }
    return new BenchReport(
        "overload", ratios, List.of(new ResultTable("ports", columns, rows)), warnings);
  }

  private double saturate(String phase, Duration time) {
    RoundResult result = SATURATING.run(reads, time, ticker);
    if (result.answers() == 0) {
      throw new InvalidMeasurementException(
          phase + ": all reads failed, the first with " + result.firstError());
    }
    progress.accept("%s: %.0f/s, %d failed".formatted(phase, result.perSecond(), result.errors()));
    return result.perSecond();
  }

  private Rates offer(String phase, double perSecond, Duration time) {
    OpenLoopLoad load = new OpenLoopLoad(perSecond);
    AtomicLongArray good = new AtomicLongArray(2);
    long begun = ticker.nanos();
    RequestSender counted =
        n ->
            reads
                .send(n)
                .thenRun(() -> {
                  if (ticker.nanos() - begun - load.dueNanos(n) <= TIMEOUT.toNanos()) {
                    good.incrementAndGet((int) (n % 2));
                  }
                });
    RoundResult result = load.run(counted, time, ticker);
    double seconds = result.nanos() / 1e9;
    Rates rates = new Rates(perSecond, good.get(0) / seconds, good.get(1) / seconds);
    long late = result.answers() - good.get(0) - good.get(1);
    rows.add(
        List.of(
            phase,
            perSecond,
            rates.nativePort(),
            rates.cqlPort(),
            late,
            result.errors(),
            result.latencies().millis(99)));
    progress.accept("%s: %.0f/s of %.0f/s in time".formatted(phase, rates.good(), perSecond));
    return rates;
  }
}
