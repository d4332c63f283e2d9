package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.fieldGives;
import static dev.weir.chaos.mutation.BytecodeChange.returns;

import dev.weir.chaos.mutation.ReplacementValue;
import java.util.List;

/** Bugs in the enforcement of limits. */
final class LimitBugs {

  private static final String COALESCE = "dev.weir.node.coalesce.";
  private static final String AIRSPACE = COALESCE + "FlightTable";

  private static final String NODE = "dev.weir.node.";

  private LimitBugs() {}

  static List<PlantedBug> all() {
    return List.of(
        PlantedBug.of(
                "waiters-leak",
                "Whoever was told still counts as waiting, until nobody may wait any more.",
                "I11",
                "I12")
            .in(AIRSPACE, "counted", callGives("AtomicInteger.addAndGet", ReplacementValue.of(0))),
        PlantedBug.of("flight-without-limit", "A flight takes as many waiters as come.", "I11")
            .in(COALESCE + "Flight", "refusal", callGives("Flight.joined", ReplacementValue.of(0))),
        PlantedBug.of("node-waits-without-limit", "A node lets as many wait as come.", "I11")
            .in(
                AIRSPACE,
                "joinOrLead",
                callGives("FlightSettings.waiters", ReplacementValue.of(Integer.MAX_VALUE)),
                2),
        PlantedBug.of("work-without-limit", "The database is given as much as comes.", "I11", "I12")
            .in(
                NODE + "admission.AdmissionControl",
                "hasFreeSlot",
                returns(ReplacementValue.of(true))),
        PlantedBug.of("in-flight-without-limit", "A node begins as much work as comes.", "I11")
            .in(
                NODE + "admission.InFlightLimitHandler",
                "handle",
                fieldGives("InFlightLimitHandler.max", ReplacementValue.of(Integer.MAX_VALUE)),
                1),
        PlantedBug.of(
                "budget-ignored", "Everything is tried again, however much fails (trap 21).", "I17")
            .in(NODE + "budget.RetryBudget", "tryWithdraw", returns(ReplacementValue.of(true))));
  }
}
