package dev.weir.chaos.sim.decision;

import dev.weir.chaos.sim.kernel.EventQueue;
import dev.weir.node.failover.decision.Claim;
import dev.weir.node.failover.decision.JournalEntry;
import dev.weir.node.failover.decision.JournalTable;
import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Simulates the journals in the failover region, which list the partitions to repair after an
 * outage. A write that fails may still take effect, up to 20 s later.
 */
final class SimJournal {

  private static final long MAX_LATE_NANOS = Duration.ofSeconds(20).toNanos();

  private record Bucket(long holder, int number) {}

  private final EventQueue events;
  private final RandomGenerator random;
  private final long hopNanos;

  /** The timestamps of the entries, and of the buckets' deletions. */
  private final Map<Bucket, NavigableMap<JournalEntry, Long>> entries = new HashMap<>();

  private final Map<Bucket, Long> deletions = new HashMap<>();

  SimJournal(EventQueue events, RandomGenerator random, long hopNanos) {
    this.events = events;
    this.random = random;
    this.hopNanos = hopNanos;
  }

  /** Returns the table as one process reaches it. Its answers arrive through {@code process}. */
  JournalTable through(boolean exists, BooleanSupplier works, Executor process) {
    return new JournalTable() {
      @Override
      public CompletionStage<Boolean> exists() {
        return CompletableFuture.completedFuture(exists);
      }

      @Override
      public CompletionStage<?> add(long holder, long version, JournalEntry entry) {
        return call(
            () -> entriesOf(new Bucket(holder, entry.bucket())).merge(entry, version, Math::max),
            works,
            process);
      }

      @Override
      public CompletionStage<List<JournalEntry>> read(long holder, int bucket, JournalEntry after) {
        return call(() -> page(new Bucket(holder, bucket), after), works, process);
      }

      @Override
      public CompletionStage<?> delete(Claim claim, int bucket) {
        return call(
            () -> deletions.merge(new Bucket(claim.holder(), bucket), claim.outage(), Math::max),
            works,
            process);
      }
    };
  }

  private List<JournalEntry> page(Bucket bucket, JournalEntry after) {
    return entriesOf(bucket).tailMap(after, false).entrySet().stream()
        .filter(entry -> entry.getValue() > deletions.getOrDefault(bucket, 0L))
        .map(Map.Entry::getKey)
        .limit(JournalTable.PAGE)
        .toList();
  }

  private NavigableMap<JournalEntry, Long> entriesOf(Bucket bucket) {
    return entries.computeIfAbsent(bucket, _ -> new TreeMap<>());
  }

  /** Runs any statement that needs the failover region. */
  <T> CompletionStage<T> call(Supplier<T> statement, BooleanSupplier works, Executor process) {
    if (!works.getAsBoolean()) {
      if (random.nextBoolean()) {
        events.after(
            random.nextLong(MAX_LATE_NANOS),
            () -> {
              var _ = statement.get();
            });
      }
      return CompletableFuture.failedFuture(new IOException("the outcome is unknown"));
    }
    var answer = new CompletableFuture<T>();
    events.after(
        random.nextLong(hopNanos),
        () -> {
          T result = statement.get();
          events.after(
              random.nextLong(hopNanos), () -> process.execute(() -> answer.complete(result)));
        });
    return answer;
  }
}
