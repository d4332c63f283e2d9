package dev.weir.chaos.checker;

import dev.weir.chaos.evidence.FinalContents;
import dev.weir.chaos.evidence.Observations;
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
    VerdictBuilder findings = new VerdictBuilder();
    Map<Integer, List<FinalContents>> sweeps = new HashMap<>();
    for (FinalContents finalContents : observations.finalContents()) {
      sweeps
          .computeIfAbsent(finalContents.channel(), ignored -> new ArrayList<>())
          .add(finalContents);
    }
    OutcomeCheck outcomes = new OutcomeCheck(findings);
    AvailabilityCheck callers = new AvailabilityCheck(observations, settings, findings);
    ChannelHistory.indexes(history)
        .forEach((number, indexes) -> {
          ChannelHistory channel = ChannelHistory.of(number, history, indexes);
          new SessionGuaranteesCheck(channel, settings, findings).run();
          new LinearizabilityCheck(channel, settings, findings).run();
          FinalContentsCheck swept = new FinalContentsCheck(channel, settings, findings);
          sweeps.getOrDefault(number, List.of()).forEach(swept::check);
          for (Operation operation : channel.operations()) {
            if (operation.channel() != Operation.EVERY_CHANNEL) {
              outcomes.check(operation);
              callers.add(operation);
            }
          }
        });
    callers.check();
    new EpochCheck(findings).check(observations);
    BoundsCheck bounds = new BoundsCheck(settings, findings);
    observations.maxima().forEach(bounds::check);
    observations.counts().forEach(bounds::check);
    observations.usage().forEach(bounds::check);
    observations.agreements().forEach(bounds::check);
    observations.crossRegionCounts().forEach(bounds::check);
    observations.remoteAnswerCounts().forEach(bounds::check);
    observations.replies().forEach(outcomes::check);
    observations.drift().forEach(new DatesCheck(findings)::check);
    observations.coalesceds().forEach(new SharingCheck(findings)::check);
    observations.outcomes().forEach(new ServiceCheck(findings)::check);
    observations.inventories().forEach(new InventoryCheck(findings)::check);
    return findings.verdict();
  }
}
