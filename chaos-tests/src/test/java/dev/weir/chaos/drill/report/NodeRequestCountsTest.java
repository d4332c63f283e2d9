package dev.weir.chaos.drill.report;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class NodeRequestCountsTest {

  @Test
  void aNode_hasItsCreditAndATenth() {
    assertThat(NodeRequestCounts.ofNode(0, 1_000, 150, 50, 0, 100).beyond()).isZero();
    assertThat(NodeRequestCounts.ofNode(0, 1_000, 150, 51, 0, 100).beyond()).isEqualTo(1);
  }

  @Test
  void retryBudget_isPerNode() {
    NodeRequestCounts idle = NodeRequestCounts.ofNode(0, 5_000, 0, 0, 0, 1_000);
    NodeRequestCounts wasteful = NodeRequestCounts.ofNode(0, 1_000, 400, 0, 0, 100);
    assertThat(idle.and(wasteful).beyond()).isEqualTo(200);
    assertThat(idle.and(wasteful).repeated()).isEqualTo(400);
  }
}
