package dev.weir.chaos.bench;

import dev.weir.chaos.bench.ReadBurstTrial.Bursts;
import dev.weir.messages.Ticker;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/**
 * Checks that coalesced reads are cheap, leave other channels unaffected and keep the session
 * guarantees.
 */
final class FlightsBench {

  /**
   * The results of the three trials.
   *
   * @param bursts identical reads, the same during an owner change, and followers
   */
  record Result(
      List<Bursts> bursts,
      HotChannelIsolationTrial.Result storm,
      SessionGuaranteesTrial.Result sessions) {

    boolean isMet() {
      return bursts.stream().allMatch(Bursts::isMet) && storm.isMet() && sessions.isMet();
    }
  }

  private final FlightsPlan plan;
  private final Ticker ticker;
  private final Consumer<String> progress;

  FlightsBench(FlightsPlan plan, Ticker ticker, Consumer<String> progress) {
    this.plan = plan;
    this.ticker = ticker;
    this.progress = progress;
  }

  Result run(Path directory) throws InterruptedException {
    try (CoalescingTestRegion region = CoalescingTestRegion.start(directory, ticker, progress)) {
      List<Bursts> bursts;
      try (ReadBurstTrial trial = new ReadBurstTrial(region, ticker, progress)) {
        bursts = trial.run(plan.bursts());
      }
      HotChannelIsolationTrial.Result storm =
          new HotChannelIsolationTrial(region, plan.rate(), ticker, progress).run();
      SessionGuaranteesTrial.Result sessions =
          new SessionGuaranteesTrial(region, ticker, progress).run(plan.operations());
      return new Result(bursts, storm, sessions);
    }
  }
}
