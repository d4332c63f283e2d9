package dev.weir.node;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Set;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

class TestSeedsTest {

  @Test
  void testsThatCiRuns_alwaysGetTheSameSeed() {
    assertThat(distinctSeeds()).isOne();
    assertThat(distinctSeeds("long", "core")).isOne();
  }

  @Test
  void otherLongTests_getFreshSeeds() {
    assertThat(distinctSeeds("long")).isGreaterThan(1);
  }

  private static long distinctSeeds(String... tags) {
    return LongStream.generate(() -> TestSeeds.forTags(Set.of(tags))).limit(5).distinct().count();
  }
}
