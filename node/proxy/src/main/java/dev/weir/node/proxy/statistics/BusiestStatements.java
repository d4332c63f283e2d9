package dev.weir.node.proxy.statistics;

import dev.weir.node.proxy.statements.Fingerprint;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;

/**
 * Counts the calls of one partition's busiest statements in a window, without allocating. A further
 * statement replaces the one with the fewest calls, so the counts are lower bounds. Not
 * thread-safe.
 */
final class BusiestStatements {
  private static final int MOST = 4;

  private final long[] ids = new long[MOST];
  private final long[] calls = new long[MOST];
  private final long[] endedIds = new long[MOST];
  private final long[] endedCalls = new long[MOST];

  void count(long id) {
    int fewest = 0;
    for (int i = 0; i < MOST; i++) {
      if (ids[i] == id) {
        calls[i]++;
        return;
      }
      fewest = calls[i] < calls[fewest] ? i : fewest;
    }
    ids[fewest] = id;
    calls[fewest] = 1;
  }

  void clear() {
    Arrays.fill(calls, 0);
    Arrays.fill(endedCalls, 0);
  }

  void endWindow() {
    System.arraycopy(ids, 0, endedIds, 0, MOST);
    System.arraycopy(calls, 0, endedCalls, 0, MOST);
    Arrays.fill(calls, 0);
  }

  /** The calls of the window that ended last, by statement. */
  Map<String, Long> window() {
    Map<String, Long> byId = new HashMap<>();
    for (int i = 0; i < MOST; i++) {
      if (endedCalls[i] > 0 && endedIds[i] != Fingerprint.NONE.id()) {
        byId.put(Fingerprint.format(endedIds[i]), endedCalls[i]);
      }
    }
    return byId;
  }
}
