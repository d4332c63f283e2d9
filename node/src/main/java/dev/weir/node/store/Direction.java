package dev.weir.node.store;

import java.util.NavigableSet;

/** The order in which a scan reads a channel. */
enum Direction {
  /** Newest first. */
  DOWN {
    @Override
    long farthest() {
      return Long.MIN_VALUE;
    }

    @Override
    Window within(Bucket bucket, long from, long to) {
      return new Window(bucket, Math.max(to, bucket.first()), Math.min(from, bucket.last()));
    }

    @Override
    Window part(Window window, long span) {
      return new Window(window.bucket(), window.high() - span + 1, window.high());
    }

    @Override
    Window first(Window window, NavigableSet<Long> borders) {
      Long border = borders.floor(window.high());
      return border == null || border <= window.low()
          ? window
          : new Window(window.bucket(), border, window.high());
    }

    @Override
    long border(Window window) {
      return window.low();
    }

    @Override
    Window beyond(Window window, long edge) {
      return new Window(window.bucket(), window.low(), edge - 1);
    }

    @Override
    long end(Window window) {
      return window.low();
    }

    @Override
    boolean isWhole(Window window) {
      return window.high() == window.bucket().last();
    }
  },

  /** Oldest first. */
  UP {
    @Override
    long farthest() {
      return Long.MAX_VALUE;
    }

    @Override
    Window within(Bucket bucket, long from, long to) {
      return new Window(bucket, Math.max(from, bucket.first()), Math.min(to, bucket.last()));
    }

    @Override
    Window part(Window window, long span) {
      return new Window(window.bucket(), window.low(), window.low() + span - 1);
    }

    @Override
    Window first(Window window, NavigableSet<Long> borders) {
      Long border = borders.higher(window.low());
      return border == null || border > window.high()
          ? window
          : new Window(window.bucket(), window.low(), border - 1);
    }

    @Override
    long border(Window window) {
      return window.high() + 1;
    }

    @Override
    Window beyond(Window window, long edge) {
      return new Window(window.bucket(), edge + 1, window.high());
    }

    @Override
    long end(Window window) {
      return window.high();
    }

    @Override
    boolean isWhole(Window window) {
      return window.low() == window.bucket().first();
    }
  };

  /** The last possible id in this direction. */
  abstract long farthest();

  /** The part of a bucket between two ids, both inclusive; may be empty. */
  abstract Window within(Bucket bucket, long from, long to);

  /** The first {@code span} ids of a range. */
  abstract Window part(Window window, long span);

  /** The range up to its first split point, or all of it. */
  abstract Window first(Window window, NavigableSet<Long> borders);

  /** The split point between this range and the next: the lowest id of the upper one. */
  abstract long border(Window window);

  /** The rest of a range after {@code edge}. */
  abstract Window beyond(Window window, long edge);

  /** The last id of a range in this direction. */
  abstract long end(Window window);

  /** Whether the range starts where its bucket starts, in this direction. */
  abstract boolean isWhole(Window window);
}
