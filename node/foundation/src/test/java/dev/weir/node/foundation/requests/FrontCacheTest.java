package dev.weir.node.foundation.requests;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class FrontCacheTest {
  private final List<String> asked = new ArrayList<>();
  private final FrontCache<String, String> cache =
      new FrontCache<>(key -> {
        asked.add(key);
        return key;
      });

  @Test
  void busyKey_reachesItsSourceOnceASecond_soThatItDoesNotExpireThere() {
    for (long millis = 0; millis < 3_000; millis++) {
      assertThat(cache.get("a", millis * 1_000_000)).isEqualTo("a");
    }

    assertThat(asked).hasSize(3);
  }

  @Test
  void keysWithOneHash_getTheirOwnValues() {
    assertThat(List.of(cache.get("Aa", 0), cache.get("BB", 0), cache.get("Aa", 0)))
        .containsExactly("Aa", "BB", "Aa");
  }
}
