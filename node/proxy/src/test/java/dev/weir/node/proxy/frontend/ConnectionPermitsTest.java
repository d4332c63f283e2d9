package dev.weir.node.proxy.frontend;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class ConnectionPermitsTest {
  private final ConnectionPermits<String> permits = new ConnectionPermits<>(2, 1);

  private boolean start(String connection, boolean peer) {
    var _ = permits.onAccepted(connection);
    return permits.tryTake(connection, peer);
  }

  @Test
  void drivers_cannotTakeThePeersPermits() {
    assertThat(start("a", false)).isTrue();
    assertThat(start("b", false)).isTrue();

    assertThat(start("c", false)).isFalse();
    assertThat(start("peer", true)).isTrue();
    assertThat(start("second peer", true)).isFalse();
    assertThat(permits.tryTake("a", false)).as("a repeated STARTUP").isTrue();
  }

  @Test
  void peers_takeTheirOwnPermitsFirst() {
    assertThat(start("peer", true)).isTrue();
    assertThat(permits.drivers()).isZero();
    assertThat(start("second peer", true)).isTrue();
    assertThat(permits.drivers()).isOne();

    permits.onEnded("second peer");
    assertThat(permits.drivers()).isZero();
  }

  @Test
  void silentSockets_areBounded_andKeepNoPeerOut() {
    start("driver", false);
    for (int i = 0; i <= ConnectionPermits.SPARE; i++) {
      assertThat(permits.onAccepted("silent " + i)).isEmpty();
    }

    assertThat(permits.onAccepted("peer")).contains("silent 0");
    assertThat(permits.tryTake("peer", true)).isTrue();
    assertThat(permits.tryTake("silent 0", false)).isFalse();
  }
}
