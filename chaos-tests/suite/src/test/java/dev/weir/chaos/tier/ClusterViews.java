package dev.weir.chaos.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.weir.chaos.cluster.NodePlan;
import dev.weir.node.TestTimings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Judges every cluster view that the proxies log, so that a short absence cannot hide between two
 * polls. A member that is removed without a cause leaves a trace: while members leave, a view is
 * too small or merges, and while members join, a view fails to grow.
 */
final class ClusterViews {
  private static final Pattern LINE =
      Pattern.compile("new cluster view with (\\d+) members(, merged)?");

  /** What the test has done to the cluster. */
  enum Change {
    LEAVE,
    JOIN
  }

  private record View(int size, boolean merged) {
    @Override
    public String toString() {
      return size + (merged ? " merged" : "");
    }
  }

  private final ProxyTier tier;

  /** How many views of each running proxy have been judged. */
  private final Map<NodePlan, Integer> judged = new HashMap<>();

  private final List<String> violations = new ArrayList<>();

  ClusterViews(ProxyTier tier) {
    this.tier = tier;
  }

  /** Call this for proxies that have ended. */
  void forget(List<NodePlan> proxies) {
    proxies.forEach(judged::remove);
  }

  /** Waits until each member's view has the size of this group, and judges the views on the way. */
  void expect(String step, Change change, List<NodePlan> members) throws IOException {
    for (NodePlan member : members) {
      await("%s: the views of %s".formatted(step, member.id()))
          .pollDelay(Duration.ZERO)
          .atMost(TestTimings.EVENTUALLY)
          .untilAsserted(() ->
              assertThat(of(member).stream().map(View::size).toList()).endsWith(members.size()));
    }
    for (NodePlan member : members) {
      List<View> all = of(member);
      int known = judged.getOrDefault(member, 0);
      // A starting proxy may log its first view twice.
      int first = all.size() > 1 && all.get(0).equals(all.get(1)) ? 2 : 1;
      for (int i = Math.max(known, first); i < all.size(); i++) {
        if (!fits(change, all.get(i - 1), all.get(i), members.size())) {
          violations.add(
              "%s: %s saw %s"
                  .formatted(step, member.id(), all.subList(Math.max(0, known - 1), all.size())));
          break;
        }
      }
      judged.put(member, all.size());
    }
  }

  private static boolean fits(Change change, View before, View view, int goal) {
    return switch (change) {
      case LEAVE -> !view.merged && view.size <= before.size && view.size >= goal;
      // On a busy machine, a starting proxy can miss the cluster at first, and then merges.
      case JOIN -> view.size > before.size || (view.merged && view.size == before.size);
    };
  }

  private List<View> of(NodePlan proxy) throws IOException {
    return LINE.matcher(tier.log(proxy))
        .results()
        .map(line -> new View(Integer.parseInt(line.group(1)), line.group(2) != null))
        .toList();
  }

  /** Returns the views that no step explains. */
  List<String> violations() {
    return List.copyOf(violations);
  }
}
