package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.callGoesTo;
import static dev.weir.chaos.mutation.BytecodeChange.neverJumps;
import static dev.weir.chaos.mutation.BytecodeChange.returns;

import dev.weir.chaos.mutation.ReplacementValue;
import java.util.List;
import java.util.stream.Stream;

/** Bugs in read coalescing. */
final class FlightBugs {

  private static final String COALESCE = "dev.weir.node.coalesce.";
  private static final String CHANNEL = COALESCE + "ChannelFlights";
  private static final String COALESCER = COALESCE + "Coalescer";

  private FlightBugs() {}

  static List<PlantedBug> all() {
    return Stream.of(ends(), pages()).flatMap(List::stream).toList();
  }

  private static List<PlantedBug> ends() {
    return List.of(
        PlantedBug.of("never-shares", "No read joins another one's query.", "I17")
            .in(CHANNEL, "join", returns(ReplacementValue.of(false)))
            .in(CHANNEL, "batchBehindTailReads", returns(ReplacementValue.of(false))),
        PlantedBug.of(
                "leader-takes-all-along",
                "When one waiter leaves a flight, all others are forgotten with it (trap 2).",
                "I11",
                "I12",
                "I13")
            .in(
                CHANNEL,
                "expireWaiters",
                callGoesTo("Flight.expireWaiters", BuggyMethods.class, "leave"))
            .in(
                CHANNEL,
                "expireWaiters",
                callGoesTo("Flight.isUnwanted", BuggyMethods.class, "hasLost")),
        PlantedBug.of(
                "removed-by-key-alone",
                "An ended flight takes its successor out of the map (trap 3).",
                "I11",
                "I12",
                "I13",
                "I17")
            .in(CHANNEL, "end", neverJumps(1)),
        PlantedBug.of(
                "error-as-empty-page",
                "Followers of a flight that failed get an empty answer (trap 4).",
                "I1",
                "I4",
                "I5",
                "I6")
            .in(COALESCER, "failed", callGoesTo("FlightTable.fail", BuggyMethods.class, "failing"))
            .in(
                COALESCER,
                "failed",
                callGoesTo("Waiter.completeExceptionally", BuggyMethods.class, "foundNothing")),
        PlantedBug.of(
                "forwarded-waits-elsewhere",
                "A read that was sent on joins a flight that was sent on: two nodes wait for each"
                    + " other (trap 10).",
                "I12",
                "I13")
            .in(
                COALESCE + "Flight",
                "refusal",
                callGives("JoinContext.here", ReplacementValue.of(false))),
        PlantedBug.of(
                "waiter-outlives-deadline",
                "A node does not look at the deadlines of those who wait.",
                "I12",
                "I13")
            .in(COALESCE + "Waiter", "isExpired", neverJumps(1))
            .in(
                COALESCE + "Waiter",
                "isExpired",
                callGives("Caller.isGone", ReplacementValue.of(false))));
  }

  private static List<PlantedBug> pages() {
    return List.of(
        PlantedBug.of(
                "smaller-page-joined",
                "The latest 50 ride on the latest 25, and get 25 (trap 8).",
                "I6")
            .in(COALESCE + "PageOverlap", "mayHold", neverJumps(6)),
        PlantedBug.of(
                "later-follower-joined",
                "Whoever follows a channel from far back rides with one who begins later, and"
                    + " misses what lies between.",
                "I4",
                "I5",
                "I6")
            .in(
                COALESCE + "PageOverlap",
                "mayHold",
                callGives("PageOverlap.isBelow", ReplacementValue.of(false))),
        PlantedBug.of(
                "part-that-is-not-there",
                "A follower takes his part of a page that ended before it came to him.",
                "I4",
                "I5",
                "I6")
            .in(
                COALESCE + "PageOverlap",
                "after",
                callGives("PageOverlap.isWhole", ReplacementValue.of(true)))
            .in(
                COALESCE + "PageOverlap",
                "since",
                callGives("PageOverlap.isWhole", ReplacementValue.of(true))),
        PlantedBug.of(
                "followers-forgotten",
                "Followers who did not find their part on a page are never told anything.",
                "I12",
                "I13")
            .in(COALESCER, "succeeded", callGives("Coalescer.rejoin", ReplacementValue.none())));
  }
}
