package dev.weir.node.ownership.route;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class HotKeysTest {
  private long nanos;
  private final HotKeys keys = new HotKeys((key, _) -> key < 0, () -> nanos);

  private boolean ask(long key) {
    boolean hot = keys.start(key, 1);
    keys.end(key, 1);
    return hot;
  }

  private void pass(int seconds) {
    for (int i = 0; i < seconds; i++) {
      nanos += 1_000_000_000;
      keys.tick();
    }
  }

  @Test
  void frequentKey_isHot_untilItCools() {
    for (int i = 0; i < HotKeys.HOT_PER_SECOND; i++) {
      assertThat(ask(1)).isFalse();
    }
    pass(1);
    assertThat(ask(1)).isTrue();
    assertThat(ask(2)).isFalse();
    pass(3);
    assertThat(ask(1)).isFalse();
  }

  @Test
  void slowCrowd_isHot_whileSomeOfItWaits() {
    assertThat(keys.start(1, HotKeys.HOT_UNANSWERED - 1)).isFalse();
    assertThat(keys.start(1, HotKeys.STILL_UNANSWERED)).isTrue();
    keys.end(1, HotKeys.HOT_UNANSWERED - 1);
    pass(60);
    assertThat(ask(1)).isTrue();
    keys.end(1, HotKeys.STILL_UNANSWERED);
    pass(3);
    assertThat(ask(1)).isFalse();
  }

  @Test
  void throttledKeys_areHot_upToALimit() {
    assertThat(LongStream.range(-2L * HotKeys.MAX_KEYS, 0).filter(this::ask).count())
        .isEqualTo(HotKeys.MAX_KEYS);
  }

  @Test
  void writes_areForwardedOnlyWhileANodeThrottlesThem() {
    assertThat(keys.start(1, HotKeys.HOT_UNANSWERED)).isTrue();
    assertThat(keys.isThrottled(1)).isFalse();
    assertThat(keys.isThrottled(-1)).isTrue();

    keys.onThrottled(1);
    pass(2);
    assertThat(keys.isThrottled(1)).isTrue();
    pass(1);
    assertThat(keys.isThrottled(1)).isFalse();
  }
}
