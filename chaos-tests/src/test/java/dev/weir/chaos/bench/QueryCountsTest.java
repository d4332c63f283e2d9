package dev.weir.chaos.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.chaos.bench.load.InvalidMeasurementException;
import dev.weir.chaos.cluster.NodeMetrics;
import dev.weir.chaos.cluster.NodePlan;
import org.junit.jupiter.api.Test;

class QueryCountsTest {

  /** No process listens on this port. */
  private static final NodePlan UNREACHABLE = NodePlan.local("unreachable", 1);

  @Test
  void queries_countOnlyReadsSinceTheBaseline() {
    QueryCounts before = new QueryCounts(1_000, 500);
    assertThat(new QueryCounts(5_000, 508).queriesPerReadSince(before)).isEqualTo(0.002);
  }

  @Test
  void noRead_givesNoFigure() {
    QueryCounts before = new QueryCounts(1_000, 500);
    assertThatThrownBy(() -> before.queriesPerReadSince(before))
        .isInstanceOf(InvalidMeasurementException.class)
        .hasMessageContaining("measurement is invalid");
  }

  @Test
  void silentNode_givesNoFigure() {
    NodeMetrics nothing = NodeMetrics.of(UNREACHABLE);
    assertThatThrownBy(() -> QueryCounts.of(nothing))
        .isInstanceOf(InvalidMeasurementException.class)
        .hasMessageContaining("measurement is invalid");
  }
}
