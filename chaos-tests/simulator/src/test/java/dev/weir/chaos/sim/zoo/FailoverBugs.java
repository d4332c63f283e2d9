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
  private static final String FAILOVER = NODE + "region.failover.";

  private FailoverBugs() {}

  static List<PlantedBug> all() {
    return Stream.of(ways(), breakers()).flatMap(List::stream).toList();
  }

  private static List<PlantedBug> ways() {
    return List.of(
        PlantedBug.of(
                "forwarded-again", "A forwarded request is forwarded again.", "I12", "I13", "I17")
            .in(
                NODE + "region.ownership.route.NativeRouting",
                "route",
                callGives("Call.forwarded", ReplacementValue.of(false))),
        PlantedBug.of(
                "region-asks-back",
                "A request from a remote region is sent back to it.",
                "I12",
                "I13",
                "I17")
            .in(
                FAILOVER + "FailoverRequest",
                "attempt",
                callGoesTo("Call.stay", BuggyMethods.class, "asItWas"),
                2)
            .in(
                "dev.weir.client.transport.RegionLink",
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
                "A write with unknown outcome is reported as failed.",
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
                "The circuit breaker of a dead database never opens.",
                "I12",
                "I19")
            .in(FAILOVER + "RegionBreaker", "open", returns(ReplacementValue.none())),
        PlantedBug.of("breaker-never-closes", "An open circuit breaker never closes.", "I12")
            .in(
                "dev.weir.topology.GradualReturn",
                "mayReturn",
                returns(ReplacementValue.of(false))),
        PlantedBug.of("all-home-at-once", "A recovered region gets all its traffic at once.", "I12")
            .in("dev.weir.topology.GradualReturn", "share", returns(ReplacementValue.of(100))));
  }
}
