package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.bodyIs;
import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.callGoesTo;
import static dev.weir.chaos.mutation.BytecodeChange.fieldGives;

import dev.weir.chaos.mutation.ReplacementValue;
import dev.weir.messages.Tokens;
import java.util.List;
import java.util.stream.Stream;

/** Bugs in session guarantees and degraded answers. */
final class FenceBugs {

  private static final String COALESCE = "dev.weir.node.coalesce.";
  private static final String CHANNEL = COALESCE + "ChannelFlights";
  private static final String COALESCER = COALESCE + "Coalescer";
  private static final String OTHER_REGIONS = COALESCE + "CrossRegionReads";
  private static final String NODE = "dev.weir.node.";

  private FenceBugs() {}

  static List<PlantedBug> all() {
    return Stream.of(fence(), regions()).flatMap(List::stream).toList();
  }

  private static List<PlantedBug> fence() {
    return List.of(
        PlantedBug.of(
                "fence-off",
                "A read joins a flight that began before the write that its reader was told of"
                    + " (trap 1).",
                "I4",
                "I5",
                "I9")
            .in(
                COALESCE + "Flight",
                "refusal",
                callGives("Flight.isSealed", ReplacementValue.of(false)))
            .in(
                COALESCE + "Flight",
                "refusal",
                callGives("Tokens.covers", ReplacementValue.of(true))),
        PlantedBug.of(
                "claims-ignored",
                "A flight takes readers who have seen more than it claims: what another node wrote"
                    + " is missing.",
                "I4",
                "I5",
                "I9")
            .in(
                COALESCE + "Flight",
                "refusal",
                callGives("Tokens.covers", ReplacementValue.of(true))),
        PlantedBug.of(
                "flight-sent-without-claims",
                "A flight that is sent on does not say what it claims, so the owner lets it join"
                    + " what is older.",
                "I4",
                "I5",
                "I9")
            .in(
                COALESCER,
                "startFlight",
                fieldGives("Flight.claims", ReplacementValue.constant(Tokens.class, "NONE"))),
        PlantedBug.of(
                "elder-answers-younger",
                "An older flight's answer is given to those who wait for a younger one.",
                "I4",
                "I5",
                "I9")
            .in(CHANNEL, "succeed", callGoesTo("Flight.older", BuggyMethods.class, "younger"), 2)
            .in(CHANNEL, "succeed", callGives("Flight.replaces", ReplacementValue.of(true))),
        PlantedBug.of(
                "token-drawn-at-start",
                "A read's token is drawn when it begins, though what it sees may be newer.",
                "I5")
            .in(COALESCE + "TokenStamping", "handle", bodyIs(BuggyMethods.class, "tokenAtStart")),
        PlantedBug.of(
                "strong-joins",
                "A STRONG read joins a flight that is under way, of SESSION reads as well.",
                "I3",
                "I4",
                "I20")
            .in(COALESCER, "handle", callGives("Call.level", ReplacementValue.none()))
            .in(
                COALESCE + "Flight",
                "refusal",
                callGoesTo("ReadLevel.compareTo", BuggyMethods.class, "strongIsSession")));
  }

  private static List<PlantedBug> regions() {
    return List.of(
        PlantedBug.of(
                "other-region-ignored",
                "Whoever has seen another region is read here alone, and not told (trap 20).",
                "I4",
                "I5",
                "I20")
            .in(
                OTHER_REGIONS,
                "handle",
                callGives("Tokens.outside", ReplacementValue.noneOfMany())),
        PlantedBug.of(
                "degraded-not-said",
                "Whoever has seen a region that is away gets what is here, and is not told.",
                "I4",
                "I5",
                "I20")
            .in(OTHER_REGIONS, "degraded", callGives("Optional.of", ReplacementValue.empty())),
        PlantedBug.of(
                "degraded-lost-on-landing",
                "A flight's answer forgets that it may lack something.",
                "I4",
                "I5",
                "I20")
            .in(
                COALESCE + "FlightCompletion",
                "<init>",
                callGives("Receipt.degraded", ReplacementValue.empty())),
        PlantedBug.of(
                "degraded-always-said",
                "Each answer claims that it may lack something, also one that lacks nothing.",
                "I20")
            .in(
                OTHER_REGIONS,
                "handle",
                callGoesTo("RequestHandler.handle", BuggyMethods.class, "saidToBeDegraded")),
        PlantedBug.of(
                "every-region-never-asked",
                "A session that has seen another region gets a degraded answer at once: the"
                    + " replicas of the other regions are not asked.",
                "I20")
            .in(
                OTHER_REGIONS,
                "readAllOrDegrade",
                callGives("AllRegionsGate.tryAcquire", ReplacementValue.of(false))),
        PlantedBug.of(
                "one-region-is-enough",
                "A write that every region must keep is acknowledged by one.",
                "I1",
                "I3",
                "I20")
            .in(
                NODE + "failover.MultiRegionWrites",
                "handle",
                callGoesTo("Call.kept", BuggyMethods.class, "keptInOne")));
  }
}
