package dev.weir.node.copy;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TableEstimateTest {

  @ParameterizedTest
  @CsvSource({"0, 1, 32", "0, 2, 32", "0, 16, 4", "0, 1000, 1", "6400, 1000, 100"})
  void smallTables_getFewerRangesIfTheyAreMany(long bytes, int tables, int ranges) {
    assertThat(new TableEstimate(1, bytes, 0, false).ranges(64, tables)).isEqualTo(ranges);
  }
}
