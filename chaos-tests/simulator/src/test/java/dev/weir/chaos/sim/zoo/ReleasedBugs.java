package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.bodyIs;
import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.fieldGives;
import static dev.weir.chaos.mutation.BytecodeChange.returns;

import dev.weir.chaos.mutation.ReplacementValue;
import java.util.List;

/** Bugs that a released version had, and that only some traits of a run show. */
final class ReleasedBugs {

  private static final String CLIENT = "dev.weir.client.";
  private static final String ADMISSION = "dev.weir.node.chat.RequestValidation";
  private static final String GATHERINGS = "dev.weir.node.chat.coalesce.TailReadBatches";

  private ReleasedBugs() {}

  static List<PlantedBug> all() {
    return List.of(
        PlantedBug.of(
                "clock-follows-writes",
                "Each write advances the node's clock, so fast appends get future timestamps.",
                "I21")
            .in(ADMISSION, "handle", bodyIs(ReleasedBugMethods.class, "passAndFollow")),
        PlantedBug.of(
                "one-clock-dates-all",
                "One client's fast clock advances the timestamps of all clients.",
                "I21")
            .in(ADMISSION, "handle", bodyIs(ReleasedBugMethods.class, "passAndFollow"))
            .in(CLIENT + "CorrectedWallClock", "update", returns(ReplacementValue.none())),
        PlantedBug.of(
                "carried-tokens-stay-young",
                "Tokens of a restored session never age, so its reads stop coalescing.",
                "I22")
            .in(CLIENT + "TimedTokens", "ageNanos", returns(ReplacementValue.of(0))),
        PlantedBug.of(
                "pagers-starve-followers",
                "A batch of tail reads also waits for later flights, and starves.",
                "I12",
                "I23")
            .in(GATHERINGS, "mustWaitFor", fieldGives("Flight.sequence", ReplacementValue.of(0)))
            .in(
                GATHERINGS,
                "mustWaitFor",
                callGives("TailReadBatches.isFarBack", ReplacementValue.of(false)))
            .in(GATHERINGS, "lags", returns(ReplacementValue.of(false))),
        PlantedBug.of(
                "late-messages-missed",
                "A follower never reads below its cursor, where slow appends arrive.",
                "I1")
            .in(CLIENT + "Rescan", "isDue", returns(ReplacementValue.of(false))),
        PlantedBug.of("imports-share-a-channel", "Two imports are granted the same channel.", "I11")
            .in(
                "dev.weir.node.chat.store.ImportClaimProtocol",
                "requireNone",
                returns(ReplacementValue.none())),
        PlantedBug.of(
                "now-is-too-late",
                "A deletion of everything before now gets the current timestamp, and is refused.",
                "I23")
            .in(CLIENT + "Channel", "deletionTime", bodyIs(ReleasedBugMethods.class, "now")));
  }
}
