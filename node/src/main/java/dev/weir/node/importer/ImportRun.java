package dev.weir.node.importer;

import dev.weir.messages.ErrorCode;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Future;
import java.util.function.BooleanSupplier;

/** One run of an import. Windows overlap, but start and complete in sorted order. */
final class ImportRun {

  private static final int MIN_UNDERWAY = 3;
  private static final int MAX_UNDERWAY = 16;
  private static final int REQUESTS_PER_WINDOW = 4;

  private final ImportOptions options;
  private final ImportListener listener;
  private final Requests requests;
  private final Underway.Means means;
  private final ExecutorService windows;

  private final Deque<Future<Underway.Outcome>> underway = new ArrayDeque<>();
  private Checkpoints checkpoints = Checkpoints.none();
  private CompletableFuture<Boolean> looked = CompletableFuture.completedFuture(true);
  private Checkpoint done = Checkpoint.start("");

  ImportRun(
      ImportOptions options,
      ImportListener listener,
      Requests requests,
      Underway.Means means,
      ExecutorService windows) {
    this.options = options;
    this.listener = listener;
    this.requests = requests;
    this.means = means;
    this.windows = windows;
  }

  ImportSummary run(
      Source source,
      SortedSource sorted,
      Checkpoints places,
      Ticker ticker,
      BooleanSupplier stopping)
      throws InterruptedException {
    long started = ticker.nanos();
    Optional<WeirException> brokenOff = sorted.load(source);
    WindowReader reader = new WindowReader(sorted);
    Checkpoint start = done;
    checkpoints = places;
    try {
      if (!stopping.getAsBoolean()) {
        start = means.own().begin(checkpoints.load(sorted));
        done = start;
        checkpoints.store(done);
        skipSettled(reader);
        write(reader, stopping);
      }
    } catch (WeirException failure) {
      requests.abandon();
      if (!stopping.getAsBoolean()) {
        throw givenUp(failure);
      }
    }
    if (brokenOff.isPresent()) {
      throw partly(brokenOff.get());
    }
    boolean stopped = stopping.getAsBoolean();
    long line = stopped ? Math.min(done.lines(), reader.unmoved()) : sorted.lastLine();
    return new ImportSummary(
        done.messages(),
        done.added(),
        done.deleted(),
        reader.channels(),
        sorted.rejected() + done.rejected(),
        start.lines(),
        done.messages() - start.messages(),
        Duration.ofNanos(ticker.nanos() - started),
        new ImportSummary.End(line, stopped),
        sorted.remarks());
  }

  /** Assigns ids to the completed entries again, because later ids depend on them. */
  private void skipSettled(WindowReader reader) {
    long left = done.lines();
    while (left > 0 && reader.hasNext()) {
      left -= reader.next(Math.min(left, options.windowLines())).lines();
    }
    if (done.lines() > 0) {
      listener.resumed(done.lines());
    }
  }

  private void write(WindowReader reader, BooleanSupplier stopping) throws InterruptedException {
    while (!stopping.getAsBoolean() && reader.hasNext()) {
      begin(reader.next(options.windowLines()));
    }
    settleAll();
    if (!stopping.getAsBoolean()) {
      checkpoints.clear();
      means.own().finished();
    }
  }

  private void begin(Window window) throws InterruptedException {
    int max =
        Math.clamp(options.concurrency() / REQUESTS_PER_WINDOW + 1, MIN_UNDERWAY, MAX_UNDERWAY);
    while (underway.size() >= max) {
      settle(underway.removeFirst());
    }
    Underway work = new Underway(window, means);
    CompletableFuture<Boolean> previous = looked;
    underway.add(windows.submit(() -> work.work(previous)));
    looked = work.looked();
  }

  private void settleAll() throws InterruptedException {
    while (!underway.isEmpty()) {
      settle(underway.removeFirst());
    }
  }

  private void settle(Future<Underway.Outcome> first) throws InterruptedException {
    Underway.Outcome outcome;
    try {
      outcome = first.get();
    } catch (ExecutionException e) {
      throw failure(e);
    }
    Window window = outcome.window();
    int parsed = window.rejections().size();
    int rejected = outcome.rejections().size();
    done =
        new Checkpoint(
            done.source(),
            done.importId(),
            done.lines() + window.lines(),
            done.messages() + window.messages() - (rejected - parsed),
            done.added() + outcome.added(),
            done.deleted() + outcome.deleted(),
            done.rejected() + rejected);
    outcome.rejections().forEach(each -> listener.rejected(each.location(), each.reason()));
    if (checkpoints.isKept()) {
      // The database comes first, because a checkpoint that is ahead of it is ignored.
      means.own().settled(done.lines());
      checkpoints.store(done);
    }
    listener.settled(done.lines());
  }

  private static WeirException failure(Throwable e) {
    Throwable cause = e;
    while (cause instanceof ExecutionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause instanceof WeirException known
        ? known
        : new WeirException(ErrorCode.INTERNAL, "unexpected: " + cause, cause);
  }

  private WeirException givenUp(WeirException failure) {
    return new WeirException(
        failure.code(),
        "%s; the import stopped after %,d messages: start it again to go on, nothing is stored twice"
            .formatted(failure.getMessage(), done.lines()),
        failure);
  }

  private WeirException partly(WeirException failure) {
    return new WeirException(
        failure.code(),
        "%s; messages imported up to there: %,d".formatted(failure.getMessage(), done.messages()),
        failure);
  }
}
