package dev.weir.chaos.nemesis.faults;

import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import dev.weir.chaos.fault.Fault;
import dev.weir.chaos.fault.PlannedFault;
import dev.weir.chaos.nemesis.RegionHosts;
import dev.weir.chaos.network.Link;
import dev.weir.chaos.network.Mishap;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;

/**
 * F13, F14, F15: packet loss, delay, duplication, reordering and low bandwidth between databases
 * and nodes. Client traffic is unaffected.
 */
final class BadLinks extends Harm {

  /** This loss rate must not make the cluster declare a node dead. */
  private static final double LOST = 0.05;

  private static final double OFTEN = 0.1;
  private static final Duration LATENCY = Duration.ofMillis(2);
  private static final Duration JITTER = Duration.ofMillis(10);
  private static final long BYTES_PER_SECOND = 20_000;

  private final List<Mishap> expected;
  private final Map<Mishap, Long> before = new TreeMap<>();
  private Map<NodePlan, Long> epochs = Map.of();

  BadLinks(Scene scene, PlannedFault plan) {
    super(scene, plan);
    this.expected =
        switch (plan.fault()) {
          case LOSS -> List.of(Mishap.LOST);
          case DISORDER -> List.of(Mishap.DELAYED, Mishap.DUPLICATED, Mishap.REORDERED);
          default -> List.of(Mishap.DELAYED, Mishap.OVERFLOWED);
        };
  }

  @Override
  void inject() {
    expected.forEach(mishap -> before.put(mishap, harmed(mishap)));
    epochs = epochs();
    switch (fault()) {
      case LOSS -> everywhere(link -> link.withLoss(LOST));
      case DISORDER ->
          everywhere(
              link -> link.withLatency(LATENCY, JITTER).withDuplicates(OFTEN).withReordered(OFTEN));
      default -> {
        RegionHosts hosts = Cuts.hosts(scene);
        List<Integer> eu = hosts.of(scene.eu());
        List<Integer> us = hosts.of(scene.regions().us());
        hosts.change(eu, us, link -> link.withBandwidth(BYTES_PER_SECOND));
        hosts.change(us, eu, link -> link.withBandwidth(BYTES_PER_SECOND));
      }
    }
  }

  private void everywhere(UnaryOperator<Link> change) {
    Cuts.hosts(scene).change(all(), all(), change);
  }

  private List<Integer> all() {
    RegionHosts hosts = Cuts.hosts(scene);
    List<Integer> all = new ArrayList<>(hosts.of(scene.eu()));
    all.addAll(hosts.of(scene.regions().us()));
    return all;
  }

  private long harmed(Mishap mishap) {
    return Cuts.hosts(scene).harmed(all(), all(), mishap);
  }

  /** The epochs change if a node is declared dead. */
  private Map<NodePlan, Long> epochs() {
    return scene.regions().nodes().stream()
        .collect(Collectors.toMap(node -> node, node -> NodeMetrics.of(node).epoch()));
  }

  @Override
  void look() {
    for (Mishap mishap : expected) {
      long more = harmed(mishap) - before.getOrDefault(mishap, 0L);
      saw("packets are " + mishap, more > 0, more + " of them");
    }
    Map<NodePlan, Long> now = epochs();
    if (fault() == Fault.LOSS && !now.equals(epochs)) {
      broke("F13", "who is there was taken for dead: epochs %s, then %s".formatted(epochs, now));
    }
  }

  @Override
  void heal() {
    scene.regions().healLinks();
  }
}
