package dev.weir.node.copy.rows;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.RangeResult.Side;
import org.junit.jupiter.api.Test;

final class FailureListTest {
  private final FailureList failures = new FailureList();

  @Test
  void manyFailures_stayCovered() {
    for (long token = 100; token > 0; token -= 2) {
      failures.add(unreadable(token - 1, token));
    }

    assertThat(failures.toList()).hasSize(RangeResult.MAX_LISTED).endsWith(unreadable(1, 82));
  }

  @Test
  void neighbours_merge_onlyIfTheyFailedAlike() {
    var ofTarget = new Failure(new TokenRange(3, 4), Side.TARGET, true, "error");
    failures.add(unreadable(1, 2));
    failures.add(unreadable(1, 2));
    failures.add(unreadable(2, 3));
    failures.add(ofTarget);

    assertThat(failures.toList()).containsExactly(unreadable(1, 3), ofTarget);
  }

  private static Failure unreadable(long after, long upTo) {
    return new Failure(new TokenRange(after, upTo), Side.SOURCE, true, "error");
  }
}
