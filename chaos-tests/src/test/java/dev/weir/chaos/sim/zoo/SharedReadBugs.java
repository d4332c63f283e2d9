package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.callGoesTo;
import static dev.weir.chaos.mutation.BytecodeChange.returns;

import dev.weir.chaos.mutation.ReplacementValue;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Tokens;
import java.util.List;

/** Bugs in the client's flights, with the replacement methods that their mutants call. */
public final class SharedReadBugs {

  private static final String FLIGHT = "dev.weir.client.Flight";
  private static final String FLIGHTS = "dev.weir.client.Flights";

  private SharedReadBugs() {}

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
                "joiner-tokens-dropped",
                "A shared request carries the tokens of one waiter only.",
                "I4",
                "I5",
                "I9")
            .in(FLIGHT, "join", callGoesTo("Tokens.and", SharedReadBugs.class, "firstTokens")),
        PlantedBug.of(
                "strong-read-shared",
                "A STRONG read shares the request of SESSION reads.",
                "I3",
                "I20")
            .in(FLIGHTS, "mayShare", callGoesTo("Ask.level", SharedReadBugs.class, "weaker"))
            .in(FLIGHT + "$Key", "of", callGoesTo("Ask.level", SharedReadBugs.class, "weaker")),
        PlantedBug.of(
                "latest-deadline-for-all",
                "A waiter waits until the latest deadline of its flight.",
                "I13")
            .in(FLIGHTS, "watchDeadlines", returns(ReplacementValue.none())),
        PlantedBug.of("client-never-shares", "A client sends every read by itself.", "I22")
            .in(FLIGHTS, "mayShare", returns(ReplacementValue.of(false))));
  }

  /** {@code Tokens.and}: the first set that has tokens. */
  public static Tokens firstTokens(Tokens some, Tokens others) {
    return some.isEmpty() ? others : some;
  }

  /** The level of a read, but at most SESSION. */
  public static ReadLevel weaker(Object read) {
    ReadLevel level = (ReadLevel) ReflectiveAccess.call(read, "level");
    return level == ReadLevel.STRONG ? ReadLevel.SESSION : level;
  }
}
