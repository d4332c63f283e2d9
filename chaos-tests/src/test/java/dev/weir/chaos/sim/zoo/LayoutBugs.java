package dev.weir.chaos.sim.zoo;

import static dev.weir.chaos.mutation.BytecodeChange.callGives;
import static dev.weir.chaos.mutation.BytecodeChange.returns;

import dev.weir.chaos.mutation.ReplacementValue;
import java.util.List;

/** Bugs that make two nodes choose different buckets for one message. */
final class LayoutBugs {

  private static final String LAYOUT = "dev.weir.node.store.layout.";
  private static final String[] MISROUTED = {"I1", "I2", "I6"};

  private LayoutBugs() {}

  static List<PlantedBug> all() {
    return List.of(
        PlantedBug.of("layout-never-expires", "A node never reads a layout again.", MISROUTED)
            .in(
                LAYOUT + "Layouts",
                "finalBeforeMillis",
                returns(ReplacementValue.of(Long.MAX_VALUE / 2))),
        PlantedBug.of(
                "width-changes-at-once",
                "A change starts while nodes still rely on their cached layouts.",
                MISROUTED)
            .in(
                LAYOUT + "Agreement",
                "propose",
                callGives("LayoutScale.leadMillis", ReplacementValue.of(0)))
            .in(LAYOUT + "Agreement", "isInTime", returns(ReplacementValue.of(true))),
        PlantedBug.of(
                "width-changes-without-a-region",
                "A change is committed although its announcement failed.",
                MISROUTED)
            .in(LAYOUT + "Agreement", "mayCommit", returns(ReplacementValue.of(true))));
  }
}
