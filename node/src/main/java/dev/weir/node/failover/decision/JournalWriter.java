package dev.weir.node.failover.decision;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Records which partitions the node writes in the failover region, for the repair after the outage.
 * It serves one {@link ModeLease}, and skips the entries that it has stored lately. Thread-safe.
 */
final class JournalWriter implements ModeLease.Journal {

  /** About 20 MB. */
  private static final int MAX_REMEMBERED = 100_000;

  private final JournalTable table;
  private final long holder;
  private final long version;
  private final Cache<JournalEntry, CompletableFuture<Void>> writes =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_REMEMBERED).build();

  JournalWriter(JournalTable table, long holder, long version) {
    this.table = table;
    this.holder = holder;
    this.version = version;
  }

  @Override
  public CompletionStage<?> record(List<JournalEntry> entries) {
    return CompletableFuture.allOf(
        entries.stream().map(this::store).toArray(CompletableFuture<?>[]::new));
  }

  /** Concurrent writes of a hot partition share one entry. */
  private CompletableFuture<Void> store(JournalEntry entry) {
    CompletableFuture<Void> write = writes.getIfPresent(entry);
    if (write == null || write.isCompletedExceptionally()) {
      write = add(entry).exceptionallyCompose(_ -> add(entry));
      writes.put(entry, write);
    }
    return write;
  }

  private CompletableFuture<Void> add(JournalEntry entry) {
    return table.add(holder, version, entry).thenRun(() -> {}).toCompletableFuture();
  }
}
