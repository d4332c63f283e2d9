package dev.weir.node.foundation.eventloops;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class BatchTickerTest {
  @Test
  void batch_stopsOnlyItsOwnThreadAndClock_untilItEnds() {
    var now = new AtomicLong(1);
    var ticker = new BatchTicker(now::get);
    List<Long> seen = new ArrayList<>();

    assertThatThrownBy(() ->
            ticker.runBatch(() -> {
              now.set(2);
              seen.add(new BatchTicker(ticker.exact()).nanos());
              seen.add(
                  CompletableFuture.supplyAsync(ticker::nanos, Thread.ofVirtual()::start).join());
              seen.add(new BatchTicker(() -> 3).nanos());
              throw new IllegalStateException();
            }))
        .isInstanceOf(IllegalStateException.class);

    assertThat(seen).containsExactly(1L, 2L, 3L);
    assertThat(ticker.nanos()).isEqualTo(2);
  }
}
