package dev.weir.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The smallest partition limit, under one request a second. */
class PartitionShareTest {

  private final FakeWork work = new FakeWork(Port.CQL, 1, "shop", _ -> 1, false, 1, false, () -> 0);
  private final QueuedRequest<Object> request = new QueuedRequest<>(work, _ -> {}, (_, _) -> {});
  private final PartitionShare share = new PartitionShare(PartitionShare.Key.of(request));

  @ParameterizedTest
  @CsvSource({"20, 4", "300, 5"})
  void bestLatency_isForgotten_onlyIfAnswersAreSlow(long millis, int permits) {
    share.queue = new PartitionQueue(work, new ConcurrencyLimit(64, 64, Duration.ofSeconds(2)));
    answerOneWindow(1);
    while (share.taken < share.places()) {
      share.take(request, request.startedNanos);
    }
    answerOneWindow(millis);
    assertThat(share.places()).isEqualTo(permits);
  }

  private void answerOneWindow(long millis) {
    for (int i = 0; i < 2 * PartitionShare.LEAST_PLACES; i++) {
      request.startedNanos += 1_000_000_000;
      share.sample(request, request.startedNanos + millis * 1_000_000, true, 0, 32);
    }
  }
}
