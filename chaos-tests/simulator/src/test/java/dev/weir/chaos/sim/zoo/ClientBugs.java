package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.bodyIs;
import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.callGoesTo;
import static dev.weir.chaos.mutation.BytecodeChange.returns;

import dev.weir.chaos.mutation.ReplacementValue;
import java.util.List;
import java.util.stream.Stream;

/** Bugs in the client, the hybrid clock and id generation. */
final class ClientBugs {

  private static final String CLIENT = "dev.weir.client.";
  private static final String IDS = CLIENT + "ids.";
  private static final String NODE = "dev.weir.node.";

  private ClientBugs() {}

  static List<PlantedBug> all() {
    return Stream.of(sessions(), outcomes(), names()).flatMap(List::stream).toList();
  }

  private static List<PlantedBug> sessions() {
    return List.of(
        PlantedBug.of(
                "token-not-sent", "A session does not send its tokens.", "I4", "I5", "I9", "I20")
            .in(
                CLIENT + "Session",
                "attachTokens",
                callGoesTo("Call.after", BuggyMethods.class, "withoutTokens")),
        PlantedBug.of(
                "tokens-forgotten",
                "A session does not remember the tokens of its answers.",
                "I4",
                "I5",
                "I9",
                "I20")
            .in(CLIENT + "SessionTokenStore", "update", returns(ReplacementValue.none())),
        PlantedBug.of(
                "overtaken-answer-forgets",
                "An answer's token also replaces tokens that its request did not carry.",
                "I4",
                "I5",
                "I9")
            .in(
                CLIENT + "TimedTokens",
                "without",
                callGives("Tokens.covers", ReplacementValue.of(true))));
  }

  private static List<PlantedBug> outcomes() {
    return List.of(
        PlantedBug.of(
                "answers-mixed-up",
                "A client matches each answer to its oldest request.",
                "I6",
                "I7")
            .in(
                CLIENT + "transport.NodeConnection",
                "handleResponse",
                callGoesTo("RequestWindow.sent", BuggyMethods.class, "oldest")),
        PlantedBug.of("deadline-ignored", "A client goes on waiting after the deadline.", "I13")
            .in(
                CLIENT + "transport.RequestDispatcher",
                "onDeadline",
                returns(ReplacementValue.none())),
        PlantedBug.of("failure-never-told", "A failed request is never completed.", "I13")
            .in(CLIENT + "transport.PendingRequest", "fail", returns(ReplacementValue.none())),
        PlantedBug.of("answered-twice", "A request is answered twice.", "I13")
            .in(
                NODE + "server.port.ConnectionRequests",
                "respondOrRefuse",
                callGoesTo("Runnable.run", BuggyMethods.class, "runTwice")));
  }

  private static List<PlantedBug> names() {
    return List.of(
        PlantedBug.of(
                "clock-runs-behind",
                "The hybrid clock ignores observed timestamps.",
                "I1",
                "I3",
                "I4",
                "I5")
            .in(IDS + "HybridClock", "observe(long)", returns(ReplacementValue.none())),
        PlantedBug.of(
                "wall-clock",
                "Writes take their timestamps from the machine's clock alone.",
                "I1",
                "I3",
                "I4",
                "I5")
            .in(IDS + "HybridClock", "nextMicros", bodyIs(BuggyMethods.class, "wallMicros")),
        PlantedBug.of(
                "clock-left-behind",
                "A restored session loses its clock, so new writes lose to older ones.",
                "I4")
            .in(
                CLIENT + "WeirClient",
                "session(String)",
                callGives("ObservedClock.resumeFrom", ReplacementValue.none())),
        PlantedBug.of(
                "number-shared",
                "A worker number is leased again before its lease ends.",
                "I1",
                "I7",
                "I8")
            .in(
                NODE + "chat.store.lease.LeaseCache",
                "isFree",
                callGives("LeaseRow.isOver", ReplacementValue.of(true)))
            .in(
                NODE + "chat.store.lease.LeaseCache",
                "preference",
                callGives("LeaseCache.rank", ReplacementValue.of(0))),
        PlantedBug.of(
                "number-not-divided",
                "An eighth is leased while its whole number stays free for others.",
                "I8")
            .in(
                NODE + "chat.store.lease.DividedNumbers",
                "cover",
                callGives("DividedNumbers.covers", ReplacementValue.of(true)),
                2),
        PlantedBug.of("eighth-ignored", "Every client counts in the first eighth.", "I8")
            .in(
                IDS + "MessageNamer",
                "countIn",
                callGives("OptionalInt.orElse", ReplacementValue.of(0))));
  }
}
