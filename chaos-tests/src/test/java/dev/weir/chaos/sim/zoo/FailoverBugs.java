package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.callGoesTo;
import static dev.weir.chaos.mutation.BytecodeChange.returns;

import dev.weir.chaos.mutation.ReplacementValue;
import java.util.List;
import java.util.stream.Stream;

/** Bugs in routing between nodes and failover between regions. */
final class FailoverBugs {

  private static final String NODE = "dev.weir.node.";
  private static final String FAILOVER = NODE + "failover.";

  private FailoverBugs() {}

  static List<PlantedBug> all() {
    return Stream.of(ways(), breakers()).flatMap(List::stream).toList();
  }

  private static List<PlantedBug> ways() {
    return List.of(
        PlantedBug.of(
                "forwarded-again",
                "A request that was sent on is sent on again, between nodes whose tables differ"
                    + " (trap 10).",
                "I12",
                "I13",
                "I17")
            .in(
                NODE + "route.OwnerRouting",
                "route",
                callGives("Call.forwarded", ReplacementValue.of(false))),
        PlantedBug.of(
                "region-asks-back",
                "A request that one region sent another is sent back.",
                "I12",
                "I13",
                "I17")
            .in(
                FAILOVER + "FailoverRequest",
                "attempt",
                callGoesTo("Call.stay", BuggyMethods.class, "asItWas"),
                2)
            .in(
                "dev.weir.client.RegionLink",
                "handle",
                callGoesTo("Call.stay", BuggyMethods.class, "asItWas")),
        PlantedBug.of(
                "retried-under-another-id",
                "A write that is sent to another region gets a new id there.",
                "I7",
                "I8")
            .in(
                FAILOVER + "FailoverRequest",
                "sendAttempt",
                callGoesTo("RequestHandler.handle", BuggyMethods.class, "renamed")),
        PlantedBug.of(
                "unknown-told-as-failed",
                "A write that may have been kept is told to have failed (trap 15).",
                "I14")
            .in(
                FAILOVER + "FailoverErrors",
                "summarize",
                callGives("Stream.anyMatch", ReplacementValue.of(false))));
  }

  private static List<PlantedBug> breakers() {
    return List.of(
        PlantedBug.of(
                "breaker-never-opens",
                "A region whose database is dead is never left (trap 23).",
                "I12",
                "I19")
            .in(FAILOVER + "RegionBreaker", "open", returns(ReplacementValue.none())),
        PlantedBug.of(
                "breaker-never-closes", "A region that was left once is never taken back.", "I12")
            .in(
                "dev.weir.topology.GradualReturn",
                "mayReturn",
                returns(ReplacementValue.of(false))),
        PlantedBug.of(
                "all-home-at-once",
                "A region that is back gets everything at once (trap 24).",
                "I12")
            .in("dev.weir.topology.GradualReturn", "share", returns(ReplacementValue.of(100))));
  }
}
