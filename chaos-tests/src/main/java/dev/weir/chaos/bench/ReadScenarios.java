package dev.weir.chaos.bench;

import static dev.weir.chaos.bench.SideBySideSetup.bare;
import static dev.weir.chaos.bench.SideBySideSetup.channel;
import static dev.weir.chaos.bench.SideBySideSetup.weir;
import static dev.weir.chaos.bench.SidesTable.percentile;
import static dev.weir.chaos.bench.report.Threshold.atLeast;
import static dev.weir.chaos.bench.report.Threshold.atMost;

import dev.weir.chaos.bench.load.ClosedLoopLoad;
import dev.weir.chaos.bench.load.Contender;
import dev.weir.chaos.bench.load.RoundPlan;
import dev.weir.chaos.bench.load.RoundResult;
import dev.weir.chaos.bench.report.MeasuredRatio;
import dev.weir.chaos.bench.rival.SingleFlight;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.node.cli.CommandContext;
import dev.weir.topology.ChannelId;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionStage;

/** Compares reads through Weir with reads by the bare driver. */
final class ReadScenarios {

  private static final int PAGE = 50;

  private static final RoundPlan STORM = new RoundPlan(3, Duration.ofSeconds(2), 3);
  private static final int STORM_MESSAGES = 200;
  private static final List<Integer> READERS = List.of(1, 100, 1_000, 10_000);
  private static final int JUDGED_READERS = 1_000;

  private static final RoundPlan POLL = new RoundPlan(5, Duration.ofSeconds(2), 10);
  private static final int POLLERS = 1_000;

  private static final RoundPlan COLD = new RoundPlan(3, Duration.ofSeconds(4), 10);
  private static final int COLD_CHANNELS = 4_000;
  private static final double COLD_RATE = 400;

  /** This multiple of the callers keeps every thread of both contenders busy. */
  private static final int SATURATION = 4;

  private ReadScenarios() {}

  /** Many concurrent readers of one channel's newest page. */
  static int storm(CommandContext context, BenchOptions options) throws IOException {
    try (SideBySideSetup setup = new SideBySideSetup(context, options, STORM)) {
      setup.fill(1, STORM_MESSAGES);
      ChannelId channel = channel(0);
      for (int readers : READERS) {
        QueryCounts before = QueryCounts.of(setup.metrics());
        var flight = new SingleFlight<ChannelId, List<Message>>(each -> setup.readBare(each, PAGE));
        var results =
            setup.measure(
                readers + " readers",
                new ClosedLoopLoad(readers),
                bare(_ -> setup.readBare(channel, PAGE)),
                weir(_ -> setup.read(channel, Slice.newest(), PAGE)),
                new Contender("single flight", _ -> flight.get(channel)));
        if (readers == JUDGED_READERS) {
          double queries = QueryCounts.of(setup.metrics()).queriesPerReadSince(before);
          setup.compare(
              "P1", "1,000 readers: reads/s", results, RoundResult::perSecond, atLeast(20));
          setup.compare("P2", "1,000 readers: p99", results, percentile(99), atMost(0.1));
          setup.add(
              MeasuredRatio.single(
                  "P3", "1,000 readers: database queries per read", queries, 0.005));
        }
      }
      return setup.report("storm");
    }
  }

  /** Many pollers of one channel, each reading after a different message. */
  static int poll(CommandContext context, BenchOptions options) throws IOException {
    try (SideBySideSetup setup = new SideBySideSetup(context, options, POLL)) {
      setup.fill(1, POLLERS + PAGE);
      ChannelId channel = channel(0);
      var results =
          setup.measure(
              "1,000 pollers",
              new ClosedLoopLoad(POLLERS),
              bare(n -> setup.driver().after(channel, setup.id(n % POLLERS), PAGE)),
              weir(n -> setup.read(channel, Slice.after(setup.id(n % POLLERS)), PAGE)));
      setup.compare("poll", "reads/s", results, RoundResult::perSecond, atLeast(1));
      return setup.report("poll");
    }
  }

  /** Weir's overhead when no two reads can be coalesced. */
  static int cold(CommandContext context, BenchOptions options) throws IOException {
    try (SideBySideSetup setup = new SideBySideSetup(context, options, COLD)) {
      // More than a page, as in any active channel.
      setup.fill(COLD_CHANNELS, PAGE + 10);
      Contender bare = bare(n -> setup.readBare(channel(n % COLD_CHANNELS), PAGE));
      Contender weir = weir(n -> setup.read(channel(n % COLD_CHANNELS), Slice.newest(), PAGE));
      Contender refused = new Contender("weir, refused", n -> refusedAppend(setup, n));
      int many = SATURATION * options.concurrency();

      setup.measureCallers(options.concurrency(), bare, weir);
      var saturated = setup.measureCallers(many, bare, weir);
      var paced = setup.measureRate(options.perSecond().orElse(COLD_RATE), bare, weir, refused);
      setup.compare("P7", "p50", paced, percentile(50), atMost(1.25));
      String throughput = many + " callers: reads per CPU second";
      setup.compare("P8", throughput, saturated, RoundResult::perCpuSecond, atLeast(0.85));
      return setup.report("cold");
    }
  }

  /**
   * Sends an append dated in the far future, which the node rejects without a query. This measures
   * the round trip through the request pipeline.
   */
  private static CompletionStage<?> refusedAppend(SideBySideSetup setup, long number) {
    return setup
        .append(channel(number % COLD_CHANNELS), MessageId.MAX, "later")
        .handle((_, refusal) -> {
          if (refusal == null
              || WeirException.of(refusal).code() != ErrorCode.TIMESTAMP_IN_FUTURE) {
            throw new IllegalStateException("expected TIMESTAMP_IN_FUTURE", refusal);
          }
          return refusal;
        });
  }
}
