package dev.weir.node.cql;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.Channel;
import io.netty.channel.embedded.EmbeddedChannel;
import org.junit.jupiter.api.Test;

class BufferBudgetTest {
  private final BufferBudget budget = new BufferBudget(1_000_000);

  @Test
  void answerForManyConnections_countsOnce() {
    byte[] shared = new byte[400_000];
    for (int i = 0; i < 10; i++) {
      budget.holdAnswer(shared, 1);
      assertThat(budget.setBacklog(new EmbeddedChannel(), shared.length)).isEmpty();
    }
    Channel greedy = new EmbeddedChannel();
    budget.holdAnswer(new byte[700_000], 1);

    assertThat(budget.setBacklog(greedy, 700_000)).containsSame(greedy);
  }

  @Test
  void heavyConnections_leaveRoomForTheOthers() {
    assertThat(budget.tryReserve(700_000, true)).isTrue();
    assertThat(budget.tryReserve(100_000, true)).isFalse();
    assertThat(budget.tryReserve(100_000, false)).isTrue();
  }
}
