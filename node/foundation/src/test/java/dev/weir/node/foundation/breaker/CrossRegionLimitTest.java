package dev.weir.node.foundation.breaker;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class CrossRegionLimitTest {

  private long nowNanos;
  private final CrossRegionLimit limit = new CrossRegionLimit(() -> nowNanos);

  @Test
  void growsWhileItIsUsed_andAnswersCome() {
    int first = enterAll();
    for (int i = 0; i < first; i++) {
      limit.onSuccess();
    }
    assertThat(limit.limit()).isGreaterThan(first).isLessThanOrEqualTo(2 * first);
    int grown = limit.limit();
    for (int i = 0; i < 1_000; i++) {
      assertThat(limit.tryAcquire()).isTrue();
      limit.onSuccess();
    }
    assertThat(limit.limit()).as("one at a time needs no more").isEqualTo(grown);
  }

  @Test
  void hasABound() {
    for (int round = 0; round < 200; round++) {
      int taken = enterAll();
      for (int i = 0; i < taken; i++) {
        limit.onSuccess();
      }
    }
    assertThat(limit.limit()).isEqualTo(512);
  }

  @Test
  void unreachableRegion_holdsFewPermits() {
    int stuck = 0;
    for (int round = 0; round < 100; round++) {
      int taken = enterAll();
      stuck = Math.max(stuck, taken);
      for (int i = 0; i < taken; i++) {
        limit.onTimeout();
      }
      nowNanos += 10_000_000;
    }
    assertThat(stuck).as("the first ones").isEqualTo(16);
    assertThat(enterAll()).as("while the database holds them").isZero();
    nowNanos += 5_000_000_000L;
    assertThat(enterAll()).as("then a few again").isEqualTo(4);
  }

  @Test
  void refusal_freesThePermitAtOnce() {
    int taken = enterAll();
    for (int i = 0; i < taken; i++) {
      limit.onError();
    }
    assertThat(enterAll()).isEqualTo(4);
  }

  /** A burst of reads follows a short outage and a period of little traffic. */
  @Test
  void fewAnswersAfterAnOutage_letABurstInAgain() {
    for (int i = 0; i < 10; i++) {
      limit.tryAcquire();
      limit.onError();
    }
    for (int i = 0; i < 2; i++) {
      limit.tryAcquire();
      limit.onSuccess();
    }
    assertThat(enterAll()).as("as many as at first").isEqualTo(16);
  }

  @Test
  void oldOutage_isForgotten() {
    for (int i = 0; i < 10; i++) {
      limit.tryAcquire();
      limit.onError();
    }
    nowNanos += 8_000_000_000L;
    assertThat(enterAll()).isEqualTo(16);
  }

  @Test
  void burst_queuesInOrder_upToABound() {
    enterAll();
    List<CompletableFuture<Boolean>> burst = Stream.generate(this::acquire).limit(32).toList();
    assertThat(burst).noneMatch(CompletableFuture::isDone);
    assertThat(acquire()).isCompletedWithValue(false);

    limit.onSuccess();

    assertThat(burst.subList(0, 2)).as("a free permit, and a new one").allMatch(this::isGranted);
    assertThat(burst.subList(2, 32)).noneMatch(CompletableFuture::isDone);
  }

  @Test
  void callerThatStopsWaiting_takesNoPermit() {
    enterAll();
    acquire().complete(false);
    CompletableFuture<Boolean> next = acquire();

    limit.onNoVerdict();

    assertThat(next).isCompletedWithValue(true);
    assertThat(enterAll()).isZero();
  }

  @Test
  void failure_refusesTheQueue_andNobodyQueuesForAWhile() {
    enterAll();
    CompletableFuture<Boolean> queued = acquire();

    limit.onTimeout();

    assertThat(queued).isCompletedWithValue(false);
    assertThat(acquire()).isCompletedWithValue(false);
    nowNanos += 8_000_000_000L;
    enterAll();
    assertThat(acquire()).isNotDone();
  }

  @Test
  void waiterWhoseTimerIsLate_getsNoPermit() {
    enterAll();
    CompletableFuture<Boolean> queued = acquire();
    assertThat(queued).isNotDone();
    nowNanos += 250_000_000;

    limit.onNoVerdict();

    assertThat(queued).isCompletedWithValue(false);
    assertThat(enterAll()).isEqualTo(1);
  }

  private CompletableFuture<Boolean> acquire() {
    return limit.acquire(1_000_000_000);
  }

  private boolean isGranted(CompletableFuture<Boolean> permit) {
    return permit.getNow(false);
  }

  private int enterAll() {
    int taken = 0;
    while (limit.tryAcquire()) {
      taken++;
    }
    return taken;
  }
}
