package dev.weir.node.store;

import java.util.NavigableSet;

/** The order in which a scan reads a channel. */
enum ScanDirection {
  /** Newest first. */
  DOWN {
    @Override
    long farthest() {
      return Long.MIN_VALUE;
    }

    @Override
    IdRange within(Bucket bucket, long from, long to) {
      return new IdRange(bucket, Math.max(to, bucket.first()), Math.min(from, bucket.last()));
    }

    @Override
    IdRange part(IdRange range, long span) {
      return new IdRange(range.bucket(), range.high() - span + 1, range.high());
    }

    @Override
    IdRange first(IdRange range, NavigableSet<Long> borders) {
      Long border = borders.floor(range.high());
      return border == null || border <= range.low()
          ? range
          : new IdRange(range.bucket(), border, range.high());
    }

    @Override
    long border(IdRange range) {
      return range.low();
    }

    @Override
    IdRange beyond(IdRange range, long edge) {
      return new IdRange(range.bucket(), range.low(), edge - 1);
    }

    @Override
    long end(IdRange range) {
      return range.low();
    }

    @Override
    boolean isWhole(IdRange range) {
      return range.high() == range.bucket().last();
    }
  },

  /** Oldest first. */
  UP {
    @Override
    long farthest() {
      return Long.MAX_VALUE;
    }

    @Override
    IdRange within(Bucket bucket, long from, long to) {
      return new IdRange(bucket, Math.max(from, bucket.first()), Math.min(to, bucket.last()));
    }

    @Override
    IdRange part(IdRange range, long span) {
      return new IdRange(range.bucket(), range.low(), range.low() + span - 1);
    }

    @Override
    IdRange first(IdRange range, NavigableSet<Long> borders) {
      Long border = borders.higher(range.low());
      return border == null || border > range.high()
          ? range
          : new IdRange(range.bucket(), range.low(), border - 1);
    }

    @Override
    long border(IdRange range) {
      return range.high() + 1;
    }

    @Override
    IdRange beyond(IdRange range, long edge) {
      return new IdRange(range.bucket(), edge + 1, range.high());
    }

    @Override
    long end(IdRange range) {
      return range.high();
    }

    @Override
    boolean isWhole(IdRange range) {
      return range.low() == range.bucket().first();
    }
  };

  /** The last possible id in this direction. */
  abstract long farthest();

  /** The part of a bucket between two ids, both inclusive; may be empty. */
  abstract IdRange within(Bucket bucket, long from, long to);

  /** The first {@code span} ids of a range. */
  abstract IdRange part(IdRange range, long span);

  /** The range up to its first split point, or all of it. */
  abstract IdRange first(IdRange range, NavigableSet<Long> borders);

  /** The split point between this range and the next: the lowest id of the upper one. */
  abstract long border(IdRange range);

  /** The rest of a range after {@code edge}. */
  abstract IdRange beyond(IdRange range, long edge);

  /** The last id of a range in this direction. */
  abstract long end(IdRange range);

  /** Whether the range starts where its bucket starts, in this direction. */
  abstract boolean isWhole(IdRange range);
}
