package dev.weir.node.failover.catchup;

import dev.weir.node.failover.decision.Claim;
import dev.weir.node.failover.decision.JournalEntry;
import dev.weir.node.failover.decision.JournalTable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs a read repair for each partition in the journals of an outage. A journal lists the
 * partitions that one process, named by its {@link Claim}, wrote in the failover region. Its
 * entries are divided into buckets by token. The scan takes one bucket of all journals at a time,
 * and holds one page of entries in memory. Runs on the catch-up's thread.
 */
final class JournalScan {

  /**
   * Bounds the entries that are remembered, because several nodes may have written one partition.
   */
  private static final int MAX_SEEN = 100_000;

  private final CatchUp.Dependencies dependencies;
  private final List<Claim> claims;

  /** The tables to repair; empty for all. */
  private final Set<String> tables;

  private long startNanos;
  private final Set<JournalEntry> seen = new HashSet<>();
  private final SortedMap<String, String> needRepair = new TreeMap<>();

  /** The calls that have not started, or have failed. */
  private final Deque<Runnable> calls = new ArrayDeque<>();

  private final SortedSet<String> wholeTables = new TreeSet<>();
  private int running;

  /** Set by a failure, and by {@link #pause}. */
  private boolean paused;

  private Optional<String> problem = Optional.empty();
  private long partitions;

  /** The position: a bucket, an index into the claims, and the latest entry of that journal. */
  private int bucket;

  private int journal;
  private JournalEntry latest = JournalEntry.FIRST;
  private long bucketNanos;

  JournalScan(CatchUp.Dependencies dependencies, List<Claim> claims, Set<String> tables) {
    this.dependencies = dependencies;
    this.claims = claims;
    this.tables = tables;
    this.startNanos = dependencies.ticker().nanos();
    enqueue(() -> dependencies.repair().checkSchema().thenApply(_ -> true), _ -> {});
  }

  /** Starts the scan, or repeats its failed calls. */
  void resume() {
    paused = false;
    advance();
  }

  void pause() {
    paused = true;
  }

  private void advance() {
    if (running == 0 && calls.isEmpty() && journal == claims.size()) {
      endBucket();
    }
    if (running == 0 && calls.isEmpty() && bucket < JournalEntry.BUCKETS) {
      enqueue(
          () -> dependencies.journal().read(claims.get(journal).holder(), bucket, latest),
          this::onPage);
    }
    while (!paused && !calls.isEmpty() && running < dependencies.concurrency()) {
      running++;
      calls.remove().run();
    }
  }

  /**
   * Moves to the next bucket. Unless a table needs an operator's repair, it deletes the finished
   * bucket's entries, so that another node can resume here.
   */
  private void endBucket() {
    for (Claim claim : needRepair.isEmpty() ? claims : List.<Claim>of()) {
      var _ = dependencies.journal().delete(claim, bucket);
    }
    bucket++;
    wholeTables.clear();
    journal = 0;
    seen.clear();
    long now = dependencies.ticker().nanos();
    bucketNanos = now - startNanos;
    startNanos = now;
  }

  private void onPage(List<JournalEntry> page) {
    if (seen.size() > MAX_SEEN) {
      seen.clear();
    }
    for (JournalEntry entry : page) {
      if (isWanted(entry.table()) && seen.add(entry)) {
        if (entry.isWholeTable()) {
          wholeTables.add(entry.table());
        }
        repair(entry.table(), () -> dependencies.repair().read(entry));
      }
    }
    if (page.size() < JournalTable.PAGE) {
      journal++;
      latest = JournalEntry.FIRST;
    } else {
      String table = page.getLast().table();
      latest = isWanted(table) ? page.getLast() : new JournalEntry(table, Long.MAX_VALUE);
    }
  }

  private boolean isWanted(String table) {
    return (tables.isEmpty() || tables.contains(table)) && !needRepair.containsKey(table);
  }

  private void repair(String table, Supplier<CompletionStage<ReadRepair.Result>> page) {
    enqueue(
        page,
        result -> {
          switch (result) {
            case ReadRepair.Repaired() -> partitions++;
            case ReadRepair.MorePages(var next) -> repair(table, next);
            case ReadRepair.Impossible(String reason) -> needRepair.put(table, reason);
          }
        });
  }

  /** A partition's next page goes first, so that few partitions are open at a time. */
  private <T> void enqueue(Supplier<CompletionStage<T>> call, Consumer<T> then) {
    calls.addFirst(() -> {
      var _ =
          CompletableFuture.completedFuture(call)
              .thenCompose(Supplier::get)
              .whenCompleteAsync(
                  (answer, failure) -> {
                    running--;
                    if (failure == null) {
                      problem = paused ? problem : Optional.empty();
                      then.accept(answer);
                    } else {
                      problem =
                          Optional.of(
                              String.valueOf(
                                  Objects.requireNonNullElse(failure.getCause(), failure)
                                      .getMessage()));
                      paused = true;
                      enqueue(call, then);
                    }
                    advance();
                  },
                  dependencies.thread());
    });
  }

  /** Tokens spread evenly, so each bucket takes about as long as the previous one. */
  CatchUpProgress progress() {
    Optional<Duration> left =
        bucket == 0
            ? Optional.empty()
            : Optional.of(Duration.ofNanos(bucketNanos * (JournalEntry.BUCKETS - bucket)));
    return new CatchUpProgress(
        partitions,
        100 * bucket / JournalEntry.BUCKETS,
        left,
        List.copyOf(wholeTables),
        problem,
        new TreeMap<>(needRepair));
  }
}
