package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.callGoesTo;
import static dev.weir.chaos.mutation.BytecodeChange.returns;

import dev.weir.chaos.mutation.ReplacementValue;
import dev.weir.client.protocol.Query;
import dev.weir.messages.ReadLevel;
import java.util.List;

/** Bugs in the client's flights, with the replacement methods that their mutants call. */
public final class CoalescingBugs {

  private static final String FLIGHT = "dev.weir.client.transport.Flight";
  private static final String FLIGHTS = "dev.weir.client.transport.Flights";

  private CoalescingBugs() {}

  static List<PlantedBug> all() {
    return List.of(
        PlantedBug.of(
                "sent-request-joined",
                "A read joins a request that is already sent.",
                "I4",
                "I5",
                "I9")
            .in(FLIGHTS, "send", callGives("Flights.close", ReplacementValue.none())),
        PlantedBug.of(
                "shared-tokens-dropped",
                "A request with several waiters carries no tokens.",
                "I4",
                "I5",
                "I9")
            .in(
                "dev.weir.client.transport.RequestDispatcher",
                "requestOf",
                callGoesTo("Flight.query", CoalescingBugs.class, "withoutSharedTokens")),
        PlantedBug.of(
                "strong-read-shared", "A STRONG read is coalesced with SESSION reads.", "I3", "I20")
            .in(FLIGHTS, "mayShare", callGoesTo("Ask.level", CoalescingBugs.class, "weaker"))
            .in(FLIGHT + "$Key", "of", callGoesTo("Ask.level", CoalescingBugs.class, "weaker")),
        PlantedBug.of(
                "latest-deadline-for-all",
                "A waiter waits until the latest deadline of its flight.",
                "I13")
            .in(FLIGHTS, "watchDeadlines", returns(ReplacementValue.none())),
        PlantedBug.of("client-never-shares", "A client sends every read by itself.", "I22")
            .in(FLIGHTS, "mayShare", returns(ReplacementValue.of(false))));
  }

  /** A flight's query, without tokens if it has several waiters. */
  public static Query.Ask withoutSharedTokens(Object flight) {
    Query.Ask ask = (Query.Ask) ReflectiveAccess.call(flight, "query");
    List<?> waiters = (List<?>) ReflectiveAccess.field(flight, "waiters");
    return waiters.size() == 1 ? ask : new Query.Ask(ask.request(), ask.level());
  }

  /** The level of a read, but at most SESSION. */
  public static ReadLevel weaker(Object read) {
    ReadLevel level = (ReadLevel) ReflectiveAccess.call(read, "level");
    return level == ReadLevel.STRONG ? ReadLevel.SESSION : level;
  }
}
