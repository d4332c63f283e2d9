package dev.weir.chaos.bench;

import dev.weir.chaos.bench.rival.BareDriver;
import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;

/** Numbered channels for benchmarks. All their messages lie in the current bucket. */
final class BenchChannels {

  private static final long BUCKET_MILLIS = Duration.ofDays(10).toMillis();
  private static final long BACK_MILLIS = Duration.ofHours(1).toMillis();
  private static final int AT_ONCE = 256;
  private static final String WORDS = " lorem ipsum dolor sit amet, consectetur adipiscing elit";

  private final BareDriver driver;
  private final long firstMillis;

  /**
   * Creates empty channels.
   *
   * @param nowMillis Unix time
   */
  BenchChannels(BareDriver driver, long nowMillis) {
    this.driver = driver;
    long intoBucket = Math.floorMod(nowMillis - MessageId.EPOCH_MILLIS, BUCKET_MILLIS);
    this.firstMillis = nowMillis - Math.min(intoBucket, BACK_MILLIS);
  }

  ChannelId channel(long number) {
    return ChannelId.ofName("bench-" + number);
  }

  /** Returns the id of a message, which is the same in every channel. */
  MessageId id(int message) {
    return MessageId.of(firstMillis + message, 0, MessageId.IMPORT_WORKER, 0);
  }

  static String content(long number) {
    return "message " + number + WORDS;
  }

  /** Stores each channel's bucket index entry and then its messages. Blocks. */
  void fill(int channels, int messages) throws InterruptedException {
    Semaphore free = new Semaphore(AT_ONCE);
    AtomicInteger failures = new AtomicInteger();
    for (int i = 0; i < channels; i++) {
      ChannelId channel = channel(i);
      free.acquire();
      store(() -> driver.index(channel, id(0)), failures, free);
      for (int j = 0; j < messages; j++) {
        int message = j;
        free.acquire();
        store(() -> driver.insert(channel, id(message), content(message)), failures, free);
      }
    }
    free.acquire(AT_ONCE);
    if (failures.get() > 0) {
      throw new IllegalStateException(failures + " messages could not be stored");
    }
  }

  /** Retries once, because a freshly started database may stall briefly. */
  private static <T> void store(
      Supplier<CompletionStage<T>> insert, AtomicInteger failures, Semaphore free) {
    var _ =
        insert
            .get()
            .exceptionallyCompose(failure -> insert.get())
            .whenComplete((done, failure) -> {
              failures.addAndGet(failure == null ? 0 : 1);
              free.release();
            });
  }
}
