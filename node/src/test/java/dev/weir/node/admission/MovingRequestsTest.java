package dev.weir.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

/** Requests that leave a partition's queue for its owner. */
class MovingRequestsTest {
  private final AtomicLong nanos = new AtomicLong();
  private final AdmissionControl admission =
      AdmissionControl.withoutNativePort(
          new AdmissionLimits(4_096, true, 32, 1, 0),
          Duration.ofSeconds(2),
          new AdmissionControl.Dependencies(nanos::get, new Random(1), (_, _) -> {}));

  private static Work<Object> read(long key) {
    return new FakeWork(Port.CQL, key, "shop", _ -> 10_000_000_000L, false, 1, false, () -> 0);
  }

  @Test
  void moves_emptyTheQueue_andDoNotWidenTheShare() {
    admission.run(read(2), _ -> {}, (_, _) -> {});
    Queue<Reply<Object>> started = new ArrayDeque<>();
    for (int i = 0; i < 200; i++) {
      admission.run(read(1), started::add, (_, _) -> {});
    }
    assertThat(admission.waiting()).isEqualTo(200 - PartitionShare.LEAST_PLACES);

    while (!started.isEmpty()) {
      assertThat(started).hasSizeLessThanOrEqualTo(PartitionShare.LEAST_PLACES);
      nanos.addAndGet(10_000);
      started.remove().accept(null, Work.MOVES);
    }

    assertThat(admission.waiting()).isZero();
  }
}
