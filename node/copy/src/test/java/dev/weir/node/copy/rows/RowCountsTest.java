package dev.weir.node.copy.rows;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.copy.rows.RangeResult.Failure;
import dev.weir.node.copy.rows.RangeResult.Side;
import java.util.List;
import java.util.Random;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

final class RowCountsTest {

  @Test
  void rowsOfFailedTokens_areNotCounted_alsoWhenFailuresComeLateAndMerge() {
    for (int seed = 0; seed < 20; seed++) {
      var random = new Random(seed);
      var failures = new FailureList();
      var counts = new RowCounts(failures::toList);
      for (long token = 0; token < 50_000; token++) {
        counts.add(token, 1, 0, 1);
        counts.add(token, 1, 3, 0);
        if (random.nextInt(5_000) == 0) {
          var late = new TokenRange(token - 100, token - random.nextInt(100));
          failures.add(new Failure(late, Side.TARGET, false, "refused"));
        }
      }

      List<Failure> all = failures.toList();
      long kept =
          LongStream.range(0, 50_000)
              .filter(token -> all.stream().noneMatch(failure -> failure.range().has(token)))
              .count();
      assertThat(counts.result(all))
          .isEqualTo(new RangeResult(2 * kept, all, 0, List.of(), 0, 3 * kept, kept));
    }
  }
}
