package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.Observations;
import dev.weir.chaos.evidence.Sweep;
import dev.weir.chaos.history.Operation;
import dev.weir.chaos.history.RecordedHistory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Checks every {@link Invariant} against the history and the observations of a run. Works channel
 * by channel in O(n log n), without sampling.
 */
public final class Checkers {

  private Checkers() {}

  /** Takes a few seconds per million operations. */
  public static Verdict all(
      RecordedHistory history, Observations observations, CheckerSettings settings) {
    Findings findings = new Findings();
    Map<Integer, List<Sweep>> sweeps = new HashMap<>();
    for (Sweep sweep : observations.sweeps()) {
      sweeps.computeIfAbsent(sweep.channel(), ignored -> new ArrayList<>()).add(sweep);
    }
    OutcomeCheck outcomes = new OutcomeCheck(findings);
    CallersCheck callers = new CallersCheck(observations, settings, findings);
    ChannelHistory.places(history)
        .forEach((number, places) -> {
          ChannelHistory channel = ChannelHistory.of(number, history, places);
          new ChannelCheck(channel, settings, findings).run();
          new StrongCheck(channel, settings, findings).run();
          SweepCheck swept = new SweepCheck(channel, settings, findings);
          sweeps.getOrDefault(number, List.of()).forEach(swept::judge);
          for (Operation operation : channel.operations()) {
            if (operation.channel() != Operation.EVERY_CHANNEL) {
              outcomes.judge(operation);
              callers.take(operation);
            }
          }
        });
    callers.judge();
    new EpochCheck(findings).judge(observations);
    BoundsCheck bounds = new BoundsCheck(settings, findings);
    observations.maxima().forEach(bounds::judge);
    observations.amplifications().forEach(bounds::judge);
    observations.queries().forEach(bounds::judge);
    observations.agreements().forEach(bounds::judge);
    observations.crossings().forEach(bounds::judge);
    observations.refuges().forEach(bounds::judge);
    observations.replies().forEach(outcomes::judge);
    observations.dates().forEach(new DatesCheck(findings)::judge);
    observations.sharings().forEach(new SharingCheck(findings)::judge);
    observations.services().forEach(new ServiceCheck(findings)::judge);
    observations.inventories().forEach(new InventoryCheck(findings)::judge);
    return findings.verdict();
  }
}
