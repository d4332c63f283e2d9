package dev.weir.node.cql;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.node.cql.CqlReport.Caller;
import dev.weir.node.cql.CqlReport.Partition;
import dev.weir.node.cql.routing.PartitionKey;
import java.util.List;
import org.junit.jupiter.api.Test;

class HotPartitionsTest {
  private final HotPartitions partitions = new HotPartitions();

  /** Every second read shares a query. */
  private void read(String key, int times) {
    for (int i = 0; i < times; i++) {
      var counts = partitions.countRead(new PartitionKey("k.t", key, List.of()), "shop");
      if (i % 2 == 1) {
        counts.countJoined(false);
      }
    }
  }

  private static Partition counted(String key, long reads) {
    return new Partition("k.t", key, reads, reads / 2, false, List.of(new Caller("shop", reads)));
  }

  @Test
  void window_ranksByItsOwnReads_andLeavesTheTotals() {
    read("old", 1_000);
    assertThat(partitions.endWindow(2)).containsExactly(counted("old", 1_000));
    read("old", 10);
    read("new", 50);

    assertThat(partitions.top(1)).containsExactly(counted("old", 1_010));
    assertThat(partitions.endWindow(2)).containsExactly(counted("new", 50), counted("old", 10));
    assertThat(partitions.endWindow(2)).isEmpty();
    assertThat(partitions.top(2)).containsExactly(counted("old", 1_010), counted("new", 50));
  }

  @Test
  void unlistedPartition_carriesNoReadsIntoTheNextWindow() {
    read("first", 20);
    read("second", 10);
    assertThat(partitions.endWindow(1)).containsExactly(counted("first", 20));
    read("second", 4);

    assertThat(partitions.endWindow(1)).containsExactly(counted("second", 4));
  }
}
