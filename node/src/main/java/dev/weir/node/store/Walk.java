package dev.weir.node.store;

import dev.weir.messages.Call;
import dev.weir.messages.Message;
import dev.weir.messages.ReadLevel;
import dev.weir.topology.ChannelId;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Scans a channel's buckets in one direction until a page is full. Read-ahead starts after the
 * first bucket.
 *
 * <p>The scan returns a partial result when it runs out of reads, rows or time. A bucket that fails
 * because of tombstones or a timeout is read in smaller ranges. After the first successful read, a
 * failure only shortens the page. A cancelled scan stops before its next read.
 *
 * <p>Single use. Steps run sequentially, on the thread that completes each read.
 */
final class Walk {

  /**
   * Limits failures that may come from overload, which retries worsen. Tombstone failures do not
   * count.
   */
  private static final int MAX_DOUBTFUL_FAILURES = 2;

  /** A failed range is divided by this factor. */
  private static final int NARROWING = 4;

  /** The minimum timeout for which a further read is started. */
  private static final long LEAST_NANOS = 1_000_000;

  /**
   * What a scan covers.
   *
   * @param from the first id
   * @param to the last id, inclusive
   */
  record Start(ChannelId channel, Direction direction, long from, long to, Call call) {

    /** A scan to the channel's end in the given direction. */
    Start(ChannelId channel, Direction direction, long from, Call call) {
      this(channel, direction, from, direction.farthest(), call);
    }

    /** Whether the scan covers the whole channel, newest first. */
    boolean isWhole() {
      return direction == Direction.DOWN && from == Long.MAX_VALUE && to == Long.MIN_VALUE;
    }

    /** The part of a bucket within these bounds. */
    Window window(Bucket bucket) {
      return direction.within(bucket, from, to);
    }
  }

  /** A range that is still to be scanned, with its read if that has started. */
  private static final class Segment {
    final Window window;
    final boolean sheltered;
    @Nullable CompletionStage<SelectWindow.Rows> read;

    /**
     * {@code removable}: the bucket may leave the index if empty, because the scan covers it and a
     * newer one is indexed.
     */
    Segment(Window window, boolean sheltered) {
      this.window = window;
      this.sheltered = sheltered;
    }
  }

  private final Reading reading;
  private final Start start;
  private final Filling filling;
  private final Deque<Segment> segments = new ArrayDeque<>();
  private int readsLeft;
  private int rowsLeft;
  private int scrubsLeft;
  private boolean indexGoesOn;
  private long edge;
  private boolean progressed;
  private boolean cut;
  private int doubtfulFailures;
  private @Nullable Throwable lastFailure;
  private @Nullable Bucket bucket;
  private boolean bucketUntouched;

  /** The bucket that is read in parallel with the index. */
  private @Nullable Segment expected;

  /** Includes a message that did not fit on the page. */
  private int metInFirst;

  private @Nullable Bucket first;

  /** Creates a scan that may use {@code 1 / shares} of the request's read limits. */
  Walk(Reading reading, Start start, Filling filling, int shares) {
    this.reading = reading;
    this.start = start;
    this.filling = filling;
    this.readsLeft = reading.limits().maxBucketReads() / shares;
    this.rowsLeft = reading.limits().rowBudget() / shares;
    this.scrubsLeft = reading.limits().scrubs() / shares;
    this.edge = start.from();
  }

  /**
   * Starts reading the likely first bucket in parallel with the index. A wrong guess costs one
   * extra read.
   */
  void expect(Bucket likely) {
    Segment segment = new Segment(start.window(likely), false);
    if (canBeWhole(segment.window) && read(segment) != null) {
      readsLeft++;
      expected = segment;
    }
  }

  /** A lower bound of the first bucket's message count. */
  int metInFirst() {
    return metInFirst;
  }

  /**
   * Scans the buckets in order.
   *
   * @param indexGoesOn whether the index has further buckets in this direction
   */
  CompletionStage<Stretch> through(List<Bucket> buckets, boolean indexGoesOn) {
    this.indexGoesOn = indexGoesOn;
    for (int i = 0; i < buckets.size(); i++) {
      Window window = start.window(buckets.get(i));
      boolean sheltered =
          switch (start.direction()) {
            case DOWN -> i > 0 && window.low() == buckets.get(i).first();
            case UP -> indexGoesOn || i < buckets.size() - 1;
          };
      Segment segment = new Segment(window, sheltered);
      if (expected != null && expected.window.equals(window)) {
        segment.read = expected.read;
        readsLeft--;
      }
      segments.add(segment);
    }
    first = buckets.isEmpty() ? null : buckets.getFirst();
    return next();
  }

  private CompletionStage<Stretch> next() {
    if (segments.isEmpty() && !indexGoesOn) {
      return end(Stretch.End.NOTHING_FURTHER);
    }
    if (filling.isFull()) {
      return end(Stretch.End.FULL);
    }
    if (segments.isEmpty()) {
      return end(Stretch.End.CUT);
    }
    CompletionStage<SelectWindow.Rows> read = readHead();
    if (read == null) {
      return stopOr(lastFailure);
    }
    readAhead();
    Segment head = segments.removeFirst();
    return read.handle((rows, error) -> error == null ? took(head, rows) : failed(head, error))
        .thenCompose(Function.identity());
  }

  /** Reads the next segment up to its first split point. Returns null if a limit is reached. */
  private @Nullable CompletionStage<SelectWindow.Rows> readHead() {
    Segment head = segments.getFirst();
    if (head.read != null) {
      return head.read;
    }
    Window window = head.window;
    Window part = readable(window);
    if (!part.equals(window)) {
      cut = true;
      segments.removeFirst();
      segments.addFirst(
          new Segment(
              start.direction().beyond(window, start.direction().end(part)), head.sheltered));
      head = new Segment(part, head.sheltered);
      segments.addFirst(head);
    }
    return read(head);
  }

  private void readAhead() {
    if (!progressed || cut) {
      return;
    }
    int ahead = reading.limits().concurrency();
    for (Segment segment : segments) {
      if (ahead-- == 0) {
        return;
      }
      if (segment.read == null && (!canBeWhole(segment.window) || read(segment) == null)) {
        return;
      }
    }
  }

  /** The first part of a range that the database can probably read at once. */
  private Window readable(Window window) {
    return reading.borders().first(start.channel(), window, start.direction());
  }

  private boolean canBeWhole(Window window) {
    return readable(window).equals(window);
  }

  private @Nullable CompletionStage<SelectWindow.Rows> read(Segment segment) {
    int limit = Math.min(Math.min(reading.limits().fetchRows(), filling.missing() + 1), rowsLeft);
    boolean further = progressed || lastFailure != null;
    long left = reading.database().leftNanos(start.call());
    long nanos = further ? left / 2 : left;
    if (readsLeft == 0 || limit < 1 || (further && nanos < LEAST_NANOS)) {
      return null;
    }
    readsLeft--;
    CompletionStage<SelectWindow.Rows> read =
        reading
            .windows()
            .ask(
                reading.windows().bind(start.channel(), segment.window, start.direction(), limit),
                limit,
                start.call(),
                nanos);
    segment.read = read;
    return read;
  }

  private CompletionStage<Stretch> took(Segment segment, SelectWindow.Rows read) {
    Window window = segment.window;
    if (read.rows().isEmpty() && !read.complete()) {
      return narrowed(segment, new IllegalStateException("only deleted rows were found"), true);
    }
    progressed = true;
    enter(window);
    for (StoredRow row : read.rows()) {
      rowsLeft--;
      bucketUntouched = false;
      Optional<Message> message = row.message();
      if (message.isPresent()) {
        metInFirst += window.bucket().equals(first) ? 1 : 0;
        switch (filling.offer(message.get())) {
          case FULL -> {
            return end(Stretch.End.FULL);
          }
          case TOO_LARGE -> {
            return end(Stretch.End.CUT);
          }
          case TAKEN -> {}
        }
      } else if (scrubsLeft > 0 && reading.scrubber().found(start.channel(), row)) {
        scrubsLeft--;
      }
      edge = row.id().value();
    }
    if (read.complete()) {
      edge = start.direction().end(window);
      leave(segment);
    } else {
      segments.addFirst(new Segment(start.direction().beyond(window, edge), segment.sheltered));
    }
    return next();
  }

  private void enter(Window window) {
    if (!window.bucket().equals(bucket)) {
      bucket = window.bucket();
      bucketUntouched = start.direction().isWhole(window);
    }
  }

  private void leave(Segment segment) {
    Window window = segment.window;
    boolean bucketDone =
        segments.isEmpty() || !segments.getFirst().window.bucket().equals(window.bucket());
    if (bucketDone
        && bucketUntouched
        && segment.sheltered
        && start.call().level() != ReadLevel.EVENTUAL) {
      reading.marks().foundEmpty(start.channel(), window.bucket());
    }
  }

  private CompletionStage<Stretch> failed(Segment segment, Throwable error) {
    Database.refuseIfGone(start.call());
    boolean isOfDeletedRows = DriverErrors.isOfTombstones(error);
    if (!isOfDeletedRows) {
      doubtfulFailures++;
    }
    return DriverErrors.asksForLess(error) && doubtfulFailures <= MAX_DOUBTFUL_FAILURES
        ? narrowed(segment, error, isOfDeletedRows)
        : stopOr(error);
  }

  private CompletionStage<Stretch> narrowed(
      Segment segment, Throwable error, boolean isOfDeletedRows) {
    lastFailure = error;
    if (segment.window.span() <= Window.SMALLEST_SPAN) {
      return stopOr(error);
    }
    reading.events().happened(StoreEvent.READ_NARROWED);
    long span = Math.max(Window.SMALLEST_SPAN, segment.window.span() / NARROWING);
    reading
        .borders()
        .add(
            start.channel(),
            segment.window.bucket(),
            start.direction().border(start.direction().part(segment.window, span)),
            isOfDeletedRows ? ScanBorders.Cause.DELETED_ROWS : ScanBorders.Cause.SLOWNESS);
    segments.addFirst(new Segment(segment.window, segment.sheltered));
    return next();
  }

  /** Returns a partial result, or the failure if no read has succeeded. */
  private CompletionStage<Stretch> stopOr(@Nullable Throwable failure) {
    return progressed || failure == null
        ? end(Stretch.End.CUT)
        : CompletableFuture.failedStage(DriverErrors.ofRead(failure));
  }

  private CompletionStage<Stretch> end(Stretch.End end) {
    return CompletableFuture.completedStage(new Stretch(filling.messages(), end, edge));
  }
}
