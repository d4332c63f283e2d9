package dev.weir.node.copy.rows.transfer;

import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.read.TableRow;
import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Pairs the rows of two scans in bounded memory, without knowing how clustering keys sort.
 *
 * <p>Both scans have the same order. So once a key has come from both, no earlier row can find a
 * partner. Until then a row waits. If too many wait, the oldest is reported as single, although its
 * partner may still come. Every row is reported exactly once.
 */
final class ScanMerge {
  /** Limits the waiting rows of each side. */
  static final long MAX_WAITING_BYTES = 4 << 20;

  /** Receives the rows of one key. At least one is present. */
  interface Pairs {
    void accept(@Nullable TableRow source, @Nullable TableRow target);
  }

  private final Input source;
  private final Input target;
  private final Pairs pairs;
  private final long maxWaitingBytes;
  private long waitingToken;

  ScanMerge(
      Supplier<@Nullable TableRow> source,
      Supplier<@Nullable TableRow> target,
      Pairs pairs,
      long maxWaitingBytes) {
    this.source = new Input(source);
    this.target = new Input(target);
    this.pairs = pairs;
    this.maxWaitingBytes = maxWaitingBytes;
  }

  void run() {
    TableRow fromTarget = target.rows.get();
    TableRow fromSource = source.rows.get();
    while (fromSource != null || fromTarget != null) {
      if (fromSource != null && fromTarget != null && fromSource.hasKeyOf(fromTarget)) {
        releaseAll();
        pairs.accept(fromSource, fromTarget);
        fromTarget = target.rows.get();
        fromSource = source.rows.get();
      } else if (fromSource != null && (fromTarget == null || goesFirst(fromSource, fromTarget))) {
        match(fromSource, source, target);
        fromSource = source.rows.get();
      } else if (fromTarget != null) {
        match(fromTarget, target, source);
        fromTarget = target.rows.get();
      }
    }
    releaseAll();
  }

  /**
   * Whether the source's row is taken next. The lower token goes first, and within a token the side
   * with fewer waiting rows.
   */
  private boolean goesFirst(TableRow fromSource, TableRow fromTarget) {
    return fromSource.token() == fromTarget.token()
        ? source.waiting.size() <= target.waiting.size()
        : fromSource.token() < fromTarget.token();
  }

  private void match(TableRow row, Input own, Input other) {
    if (row.token() != waitingToken) {
      releaseAll();
      waitingToken = row.token();
    }
    KeyPrefix key = row.key();
    TableRow partner = other.waiting.get(key);
    if (partner == null) {
      own.waiting.put(key, row);
      own.bytes += row.bytes();
      own.releaseDownTo(maxWaitingBytes);
      return;
    }
    own.releaseDownTo(0);
    for (TableRow next = other.takeOldest(); !next.hasKeyOf(row); next = other.takeOldest()) {
      other.report(next, null);
    }
    own.report(row, partner);
  }

  private void releaseAll() {
    source.releaseDownTo(0);
    target.releaseDownTo(0);
  }

  /** A scan and its rows that wait for a partner. */
  private final class Input {
    private final Supplier<@Nullable TableRow> rows;
    private final SequencedMap<KeyPrefix, TableRow> waiting = new LinkedHashMap<>();
    private long bytes;

    Input(Supplier<@Nullable TableRow> rows) {
      this.rows = rows;
    }

    void releaseDownTo(long maxBytes) {
      while (bytes > maxBytes) {
        report(takeOldest(), null);
      }
    }

    TableRow takeOldest() {
      TableRow oldest = waiting.sequencedValues().removeFirst();
      bytes -= oldest.bytes();
      return oldest;
    }

    void report(TableRow row, @Nullable TableRow partner) {
      if (this == source) {
        pairs.accept(row, partner);
      } else {
        pairs.accept(partner, row);
      }
    }
  }
}
