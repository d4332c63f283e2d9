package dev.weir.node.proxy.config;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Optional;
import org.junit.jupiter.api.Test;

class ConnectionLimitsTest {
  private static final long SHIPPED_HEAP = 512 << 20;

  private static ConnectionLimits on(long files, long heapBytes) {
    return new ConnectionLimits(Optional.empty(), Optional.empty(), files, heapBytes);
  }

  @Test
  void drivers_followTheScarcerOfFilesAndHeap() {
    assertThat(on(20_000, SHIPPED_HEAP).drivers(false)).isEqualTo(10_000);
    assertThat(on(65_536, SHIPPED_HEAP).drivers(false)).isEqualTo(21_845);
    assertThat(on(65_536, SHIPPED_HEAP).drivers(true)).isEqualTo(8_192);
    assertThat(on(Long.MAX_VALUE, 4 * SHIPPED_HEAP).drivers(true)).isEqualTo(32_768);
  }

  @Test
  void database_followsItsShards_withinTheMachine() {
    assertThat(on(1 << 20, SHIPPED_HEAP).database(24, false)).isEqualTo(8_192);
    assertThat(on(1 << 20, SHIPPED_HEAP).database(72 * 30, false)).isEqualTo(17_280);
    assertThat(on(20_000, SHIPPED_HEAP).database(72 * 30, false)).isEqualTo(5_000);
  }

  @Test
  void operatorsLimits_stand() {
    var limits = new ConnectionLimits(Optional.of(50_000), Optional.of(3), 1_024, SHIPPED_HEAP);

    assertThat(limits.drivers(true)).isEqualTo(50_000);
    assertThat(limits.database(1_000, true)).isEqualTo(3);
  }
}
