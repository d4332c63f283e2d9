package dev.weir.node.importer;

import dev.weir.messages.MessageId;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReferenceArray;

/**
 * Imports one window. Windows compare with the history one at a time, so that each reuses the
 * previous one's channel state. Their appends overlap.
 */
final class Underway {

  /** Only batches of this size are read back, which keeps the cost per message low. */
  private static final int WORTH_A_LOOK = 100;

  private final Window window;
  private final Means means;
  private final CompletableFuture<Boolean> looked = new CompletableFuture<>();
  private final Queue<Rejection> late = new ConcurrentLinkedQueue<>();
  private final AtomicLong written = new AtomicLong();

  /** Sent after the appends. If the import stops in between, the next run sends them. */
  private final Queue<Callable<Boolean>> edits = new ConcurrentLinkedQueue<>();

  /** Messages skipped because the deletion log has them. */
  private final AtomicLong deleted = new AtomicLong();

  /** Messages that were written but are hidden by an older node's unlogged deletion. */
  private final AtomicLong gone = new AtomicLong();

  /**
   * The collaborators that all windows share.
   *
   * @param askers a FIFO pool with one thread per request in flight
   */
  record Means(
      RunningImport own,
      StoredMessages stored,
      Appender appender,
      ExecutorService askers,
      int concurrency) {}

  /** The result of a window. */
  record Outcome(Window window, long added, long deleted, List<Rejection> rejections) {}

  Underway(Window window, Means means) {
    this.window = window;
    this.means = means;
  }

  /** Completes when the comparison with the history has finished or failed. */
  CompletableFuture<Boolean> looked() {
    return looked;
  }

  /** Blocks until the window is written. */
  Outcome work(CompletableFuture<Boolean> previousLooked)
      throws ExecutionException, InterruptedException {
    List<Batch> missing;

    Tasks<Boolean> appends;
    try {
      previousLooked.get();
      means.own().claim(window.batches());
      means.own().name(window.batches());
      List<Callable<Batch>> looks = new ArrayList<>();
      for (Batch batch : window.batches()) {
        looks.add(() -> missing(batch));
      }
      missing = Tasks.start(looks, means).await();

      appends = Tasks.start(appends(missing), means);
    } finally {
      looked.complete(
          true); // Only now, so that these appends are queued ahead of the next window's.
    }
    List<Boolean> _ = appends.await();
    List<Boolean> _ = Tasks.start(List.copyOf(edits), means).await();
    return new Outcome(
        window, written.get() - gone.get(), deleted.get() + gone.get(), rejections());
  }

  private Batch missing(Batch batch) {
    StoredMessages.Difference difference = means.stored().compare(withoutDeleted(batch));
    difference.conflicts().forEach(this::rejectConflict);
    difference.outdated().forEach(each -> editLater(batch.id(), each));
    return withoutAliased(batch.with(withoutShifted(difference)));
  }

  /**
   * Rejects positional ids in a millisecond with a conflict: those messages may be stored under
   * other ids.
   */
  private List<Pending> withoutShifted(StoredMessages.Difference difference) {
    Set<Long> disputed = new HashSet<>();
    difference.conflicts().forEach(each -> disputed.add(each.message().id().unixMillis()));
    List<Pending> safe = new ArrayList<>();
    for (Pending each : difference.missing()) {
      if (each.isIdKept() || !disputed.contains(each.message().id().unixMillis())) {
        safe.add(each);
      } else {
        late.add(
            new Rejection(
                each.location(),
                "its millisecond is stored in another order; give the missing messages another"
                    + " time"));
      }
    }
    return safe;
  }

  private Batch withoutDeleted(Batch batch) {
    Batch open = batch.with(means.own().open(batch));
    deleted.addAndGet(batch.messages().size() - open.messages().size());
    return open;
  }

  /** Removes the messages that are stored or deleted under their alias. */
  private Batch withoutAliased(Batch batch) {
    List<Pending> aliases = new ArrayList<>();
    batch.messages().forEach(each -> each.underAlias().ifPresent(aliases::add));
    if (aliases.isEmpty()) {
      return batch;
    }
    aliases.sort(Pending.BY_ID);
    StoredMessages.Difference difference =
        means.stored().compare(withoutDeleted(batch.with(aliases)));
    Set<MessageId> absent = new HashSet<>();
    difference.missing().forEach(each -> absent.add(each.message().id()));
    difference.conflicts().forEach(each -> absent.add(each.message().id()));
    return batch.with(
        batch.messages().stream()
            .filter(each -> each.alias().map(absent::contains).orElse(true))
            .toList());
  }

  private void rejectConflict(Pending pending) {
    late.add(
        new Rejection(
            pending.location(),
            "another message of that channel and millisecond is stored under its id, %s:"
                    .formatted(pending.message().id())
                + " import what shares a millisecond from one file, in one order"));
  }

  private void editLater(ChannelId channel, Pending edited) {
    edits.add(() -> {
      means.appender().edit(channel, edited, late::add);
      return true;
    });
  }

  private List<Callable<Boolean>> appends(List<Batch> missing) {
    List<Callable<Boolean>> appends = new ArrayList<>();
    for (Batch batch : missing) {
      for (Batch part : Appender.parts(batch)) {
        appends.add(() -> {
          append(part);
          return true;
        });
      }
    }
    return appends;
  }

  private void append(Batch part) {
    List<Pending> kept = means.appender().append(part, late::add);
    written.addAndGet(kept.size());
    for (Pending each : kept) {
      if (each.message().editedAt().isPresent()) {
        editLater(part.id(), each);
      }
    }
    if (kept.size() == part.messages().size() && kept.size() >= WORTH_A_LOOK) {
      lookAgain(part);
    }
  }

  /** Reads back one written message, and all of them if that one is missing. */
  private void lookAgain(Batch part) {
    if (!means.stored().isStored(part.id(), part.messages().getLast())) {
      Batch unseen = new Batch(part.channel().unseen(), part.messages());
      StoredMessages.Difference difference = means.stored().compare(unseen);
      gone.addAndGet(difference.missing().size());
      written.addAndGet(-difference.conflicts().size());
      difference.conflicts().forEach(this::rejectConflict);
    }
  }

  private List<Rejection> rejections() {
    List<Rejection> all = new ArrayList<>(window.rejections());
    all.addAll(late);
    all.sort(Comparator.comparingLong(each -> each.location().line()));
    return all;
  }

  /**
   * Runs tasks on the sender threads. A thread stays with one window until its tasks are gone or
   * one fails, so earlier windows finish first.
   */
  private record Tasks<T>(AtomicReferenceArray<T> results, List<Future<Boolean>> workers) {

    static <T> Tasks<T> start(List<Callable<T>> tasks, Means means) {
      AtomicReferenceArray<T> results = new AtomicReferenceArray<>(tasks.size());
      AtomicInteger next = new AtomicInteger();
      Callable<Boolean> worker =
          () -> {
            for (int i = next.getAndIncrement(); i < tasks.size(); i = next.getAndIncrement()) {
              results.set(i, tasks.get(i).call());
            }
            return true;
          };
      List<Future<Boolean>> workers = new ArrayList<>();
      for (int i = 0; i < Math.min(means.concurrency(), tasks.size()); i++) {
        workers.add(means.askers().submit(worker));
      }
      return new Tasks<>(results, workers);
    }

    List<T> await() throws ExecutionException, InterruptedException {
      for (Future<Boolean> worker : workers) {
        Boolean _ = worker.get();
      }
      List<T> all = new ArrayList<>(results.length());
      for (int i = 0; i < results.length(); i++) {
        all.add(results.get(i));
      }
      return all;
    }
  }
}
