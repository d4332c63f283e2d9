package dev.weir.chaos.bench;

import static dev.weir.chaos.bench.SideBySideSetup.bare;
import static dev.weir.chaos.bench.SideBySideSetup.channel;
import static dev.weir.chaos.bench.SideBySideSetup.content;
import static dev.weir.chaos.bench.SideBySideSetup.weir;
import static dev.weir.chaos.bench.SidesTable.percentile;
import static dev.weir.chaos.bench.report.Threshold.atLeast;
import static dev.weir.chaos.bench.report.Threshold.atMost;

import dev.weir.chaos.bench.load.RequestSender;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.Threshold;
import dev.weir.client.WeirClient;
import dev.weir.messages.Body;
import dev.weir.messages.Edit;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import dev.weir.node.cli.CommandContext;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.time.Duration;
import java.util.SplittableRandom;
import java.util.concurrent.CompletionStage;
import java.util.function.LongFunction;

/** Compares writes and mixed loads through Weir with those of the bare driver. */
final class WriteScenarios {

  private static final RoundPlan PLAN = new RoundPlan(5, Duration.ofSeconds(4), 10);
  private static final int CHANNELS = 1_000;
  private static final double RATE = 500;
  private static final Threshold P99 = atMost(1.3);

  private static final int SPREAD_CHANNELS = 100_000;
  private static final int SPREAD_MESSAGES = 3;
  private static final int OPERATIONS_PER_WRITE = 20;
  private static final int PAGE = 50;

  private WriteScenarios() {}

  /** Single appends, at a rate that both contenders sustain. */
  static int append(CommandContext context, BenchOptions options) throws IOException {
    try (SideBySideSetup setup = new SideBySideSetup(context, options, PLAN)) {
      var results =
          setup.measureRate(
              options.perSecond().orElse(RATE),
              bare(n -> writeBare(setup, channel(n % CHANNELS), n)),
              weir(n -> write(setup, channel(n % CHANNELS), n)));
      setup.compare("P9", "p99", results, percentile(99), P99);
      return setup.report("append");
    }
  }

  /** Single edits, with the same rate and target as appends. */
  static int edit(CommandContext context, BenchOptions options) throws IOException {
    try (SideBySideSetup setup = new SideBySideSetup(context, options, PLAN)) {
      setup.fill(CHANNELS, 1);
      MessageId id = setup.id(0);
      WeirClient client = setup.client();
      RequestSender bare =
          n -> setup.driver().edit(channel(n % CHANNELS), id, content(n), client.nextMicros());
      RequestSender weir =
          n ->
              client.edit(
                  new Edit(channel(n % CHANNELS), id, Body.of(content(n)), client.nextMicros()),
                  setup.call());
      var results = setup.measureRate(options.perSecond().orElse(RATE), bare(bare), weir(weir));
      setup.compare("edit", "p99", results, percentile(99), P99);
      return setup.report("edit");
    }
  }

  /** Reads and appends on Zipf-distributed channels, with the target of uncoalesced reads. */
  static int spread(CommandContext context, BenchOptions options) throws IOException {
    try (SideBySideSetup setup = new SideBySideSetup(context, options, PLAN)) {
      setup.fill(SPREAD_CHANNELS, SPREAD_MESSAGES);
      ZipfDistribution zipf = new ZipfDistribution(SPREAD_CHANNELS);
      // Seeded by the request number, so that both contenders draw the same channels.
      LongFunction<ChannelId> draw = n -> channel(zipf.at(new SplittableRandom(n).nextDouble()));
      RequestSender bare =
          n ->
              n % OPERATIONS_PER_WRITE == 0
                  ? writeBare(setup, draw.apply(n), n)
                  : setup.readBare(draw.apply(n), PAGE);
      RequestSender weir =
          n ->
              n % OPERATIONS_PER_WRITE == 0
                  ? write(setup, draw.apply(n), n)
                  : setup.read(draw.apply(n), Slice.newest(), PAGE);
      var results = setup.measureCallers(options.concurrency(), bare(bare), weir(weir));
      setup.compare(
          "spread", "operations per CPU second", results, RoundResult::perCpuSecond, atLeast(0.85));
      return setup.report("spread");
    }
  }

  private static CompletionStage<?> write(SideBySideSetup setup, ChannelId channel, long number) {
    return setup
        .client()
        .nameMessage()
        .thenCompose(id -> setup.append(channel, id, content(number)));
  }

  private static CompletionStage<?> writeBare(
      SideBySideSetup setup, ChannelId channel, long number) {
    return setup
        .client()
        .nameMessage()
        .thenCompose(id -> setup.driver().insert(channel, id, content(number)));
  }
}
