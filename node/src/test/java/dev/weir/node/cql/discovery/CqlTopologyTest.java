package dev.weir.node.cql.discovery;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cql.discovery.CqlMember.State;
import dev.weir.topology.NodeId;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class CqlTopologyTest {
  private static CqlMember member(int number, State state) {
    return new CqlMember(
        new NodeId("node-" + number), new InetSocketAddress("127.0.0.1", number), state);
  }

  private static CqlTopology pair(State self, State other) {
    return CqlTopology.of(member(1, self), List.of(member(2, other)));
  }

  @Test
  void lastServingNode_neverSendsItsDriversAway() {
    assertThat(pair(State.LEAVING, State.SERVING).isLeaving()).isTrue();
    assertThat(pair(State.LEAVING, State.LEAVING).isLeaving()).isFalse();
    assertThat(pair(State.LEAVING, State.ABSENT).isLeaving()).isFalse();
  }

  @Test
  void crashedNode_staysListed_andIsAnnouncedWhenItReturns() {
    CqlTopology whole = pair(State.SERVING, State.SERVING);
    CqlTopology crashed = pair(State.SERVING, State.ABSENT);

    assertThat(crashed.eventsSince(whole)).isEmpty();
    assertThat(whole.eventsSince(crashed).toString()).containsSubsequence("NEW_NODE", "UP");
  }

  @Test
  void tokens_areEven_andNeverChangeTheirOwner() {
    Map<Long, Integer> owners = new HashMap<>();
    for (int nodes : List.of(1, 2, 3, 4, 6, 50, 300)) {
      NavigableSet<Long> ring = new TreeSet<>();
      for (int index = 0; index < nodes; index++) {
        for (long token : member(index, State.SERVING).tokens(index, nodes)) {
          assertThat(owners.put(token, index)).isIn(null, index);
          ring.add(token);
        }
      }
      assertThat(ring.size()).isLessThanOrEqualTo(Math.max(256, nodes));
      long previous = ring.last();
      for (long token : ring) {
        assertThat((token - previous) / 0x1p64 * ring.size()).isBetween(0.999, 1.001);
        previous = token;
      }
    }
  }
}
