package dev.weir.node.region.tier;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.region.tier.TierMessage.Load;
import dev.weir.node.region.tier.TierMessage.Order;
import dev.weir.node.region.tier.TierMessage.Report;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The youngest of thirty nodes, none of which answers by itself. */
class TierTest implements Tier.Peers {
  private static final List<String> MEMBERS =
      IntStream.range(0, 30).mapToObj(age -> "node-" + age).toList();
  private static final Duration STEP = Duration.ofMillis(50);

  private long nanos;
  private final Tier tier = new Tier(4, () -> nanos);
  private List<String> told = List.of();

  @Override
  public List<String> members() {
    return MEMBERS;
  }

  @Override
  public void send(List<String> nodes, TierMessage message) {
    if (message instanceof Report) {
      told = nodes;
    }
  }

  @BeforeEach
  void connect() {
    tier.connect(MEMBERS.getLast(), this);
  }

  private void reportFor(Duration time) {
    List<Load> idle =
        Collections.nCopies(
            ThrottleKind.values().length, new Load(0, false, 0, 0, 0, 0, 0, 0, 0, 0, false));
    for (long step = time.dividedBy(STEP); step > 0; step--) {
      nanos += STEP.toNanos();
      tier.report(true, self -> new Report(self, idle, Map.of(), 0, 0, false));
    }
  }

  @Test
  void nodeWithoutAnOrder_decidesAlone_afterTwoSilences() {
    reportFor(Duration.ofMillis(700));
    assertThat(told).containsExactlyInAnyOrder("node-0", "node-1");
    assertThat(tier.order()).isEqualTo(Order.NONE);

    reportFor(Duration.ofMillis(500));
    assertThat(tier.order().node()).isEqualTo("node-29");
  }

  @Test
  void oldestNodeThatAnswersAgain_leads_andAloneGetsTheReports() {
    reportFor(Duration.ofSeconds(5));

    tier.receive(new Order("node-0", Order.NONE.limits(), Map.of(), false));
    reportFor(STEP);

    assertThat(tier.order().node()).isEqualTo("node-0");
    assertThat(told).containsExactly("node-0");
  }
}
