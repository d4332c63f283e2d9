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
  private static final String ADMISSION = "dev.weir.node.admission.RequestValidation";
  private static final String GATHERINGS = "dev.weir.node.coalesce.TailReadBatches";

  private ReleasedBugs() {}

  static List<PlantedBug> all() {
    return List.of(
        PlantedBug.of(
                "clock-follows-writes",
                "A node's clock follows each write to the end of its millisecond: where an append"
                    + " takes less than that, all messages are dated ahead.",
                "I21")
            .in(ADMISSION, "handle", bodyIs(ReleasedBugMethods.class, "passAndFollow")),
        PlantedBug.of(
                "one-clock-dates-all",
                "The same, and a client whose clock is ahead is not corrected: it dates"
                    + " everybody's messages.",
                "I21")
            .in(ADMISSION, "handle", bodyIs(ReleasedBugMethods.class, "passAndFollow"))
            .in(CLIENT + "CorrectedWallClock", "update", returns(ReplacementValue.none())),
        PlantedBug.of(
                "carried-tokens-stay-young",
                "A session that is carried in a cookie takes its tokens for new each time: after"
                    + " many starts of nodes its reads share nothing.",
                "I22")
            .in(CLIENT + "TimedTokens", "ageNanos", returns(ReplacementValue.of(0))),
        PlantedBug.of(
                "pagers-starve-followers",
                "Followers who gather wait for all flights of the channel, also for later ones:"
                    + " while people page forward there always is one.",
                "I12",
                "I23")
            .in(GATHERINGS, "mustWaitFor", fieldGives("Flight.sequence", ReplacementValue.of(0)))
            .in(
                GATHERINGS,
                "mustWaitFor",
                callGives("TailReadBatches.isFarBack", ReplacementValue.of(false))),
        PlantedBug.of(
                "late-messages-missed",
                "A follower never reads below its cursor, where slow appends arrive.",
                "I1")
            .in(CLIENT + "Rescan", "isDue", returns(ReplacementValue.of(false))),
        PlantedBug.of(
                "imports-share-a-channel", "An import gets a channel that another one has.", "I11")
            .in(
                "dev.weir.node.store.ImportClaimProtocol",
                "requireNone",
                returns(ReplacementValue.none())),
        PlantedBug.of(
                "now-is-too-late",
                "A deletion of everything before now is dated now, and refused.",
                "I23")
            .in(CLIENT + "Channel", "deletionTime", bodyIs(ReleasedBugMethods.class, "now")));
  }
}
