package dev.weir.chaos.bench.harm;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Admission control beside the direct path, in virtual time. */
class HarmTest {

  private static final double SLACK_MILLIS = 10;

  @Test
  void everyFlow_meetsItsBar_withOneWeirNodeAndWithThirty() {
    compare(
        new VirtualFleet(24, 8, 0),
        List.of(new VirtualFleet(24, 8, 1), new VirtualFleet(24, 8, 30)),
        Workload.values());
  }

  /** Each of these workloads meets what the gates remember of the earlier ones. */
  @Test
  void partitionThatWasHot_meetsItsBar_onAFleetWithoutShards() {
    compare(
        new VirtualFleet(6, 1, 0),
        List.of(new VirtualFleet(6, 1, 1)),
        Workload.HOT_SHARD,
        Workload.HOT_FLOOD,
        Workload.HOT_COSTLY,
        Workload.COLD_PARTITION,
        Workload.SICK_PARTITION);
  }

  @ParameterizedTest
  @EnumSource(names = {"HOT_COSTLY", "COLD_PARTITION", "SICK_PARTITION", "BYPASS"})
  void partitionWithoutAPast_meetsItsBar(Workload workload) {
    compare(new VirtualFleet(6, 1, 0), List.of(new VirtualFleet(6, 1, 1)), workload);
  }

  private static void compare(
      VirtualFleet direct, List<VirtualFleet> weirs, Workload... workloads) {
    List<String> misses = new ArrayList<>();
    for (Workload workload : workloads) {
      List<FlowRun> without = direct.run(workload);
      for (VirtualFleet weir : weirs) {
        List<FlowRun> with = weir.run(workload);
        for (int i = 0; i < with.size(); i++) {
          if (!with.get(i).meetsBar(without.get(i), SLACK_MILLIS)) {
            misses.add("%s, %s; direct %s".formatted(workload, with.get(i), without.get(i)));
          }
        }
      }
    }
    assertThat(misses).isEmpty();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 30})
  @Tag("simulator")
  @Tag("core")
  void twiceTheFleetsCapacity_givesThreeTimesTheDirectGoodput_andLeavesNothingBehind(
      int weirNodes) {
    var direct = new VirtualFleet(6, 8, 0);
    var weir = new VirtualFleet(6, 8, weirNodes);
    // A read takes 10 ms on two shards, so each shard serves 50 a second.
    List<Flow> overload =
        List.of(Flow.of("reads", Flow.Kind.READ, 1, new Flow.Poisson(2 * 50 * 6 * 8)).costing(10));
    direct.run(Workload.LEAD_IN, 2);
    weir.run(Workload.LEAD_IN, 2);

    double ratio =
        weir.run(overload, 30).getFirst().good()
            / (double) direct.run(overload, 30).getFirst().good();

    assertThat(ratio).isGreaterThanOrEqualTo(3);
    compare(direct, List.of(weir), Workload.STEP_LOCAL);
  }
}
