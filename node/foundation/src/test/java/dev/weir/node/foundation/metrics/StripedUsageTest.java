package dev.weir.node.foundation.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Random;
import org.junit.jupiter.api.Test;

class StripedUsageTest {
  @Test
  void limit_isExact_whicheverThreadsTakeAndReturn() throws InterruptedException {
    var usage = new StripedUsage(1_000);
    var random = new Random(1);
    long used = 0;
    for (int i = 0; i < 500; i++) {
      long change = random.nextLong(-Math.min(used, 40), 50);
      Thread.ofPlatform().start(() -> usage.add(change)).join();
      used += change;

      assertThat(usage.exceeds(used)).isFalse();
      assertThat(usage.exceeds(used - 1)).isTrue();
    }
    assertThat(used).isGreaterThan(1_000);
  }
}
