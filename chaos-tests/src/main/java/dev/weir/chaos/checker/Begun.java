package dev.weir.chaos.checker;

import java.util.Arrays;
import java.util.Comparator;
import java.util.stream.IntStream;

/**
 * The highest message of a channel whose write had started by a given time. Clocks differ, so ids
 * follow time only roughly: lower messages may start later.
 */
final class Begun {

  /** Start times of the writes, ascending. */
  private final long[] nanos;

  /** For each start time, the index after the highest message started so far. */
  private final int[] ends;

  Begun(Biographies messages) {
    int[] places =
        IntStream.range(0, messages.size())
            .boxed()
            .sorted(Comparator.comparingLong(place -> messages.get(place).begunNanos()))
            .mapToInt(Integer::intValue)
            .toArray();
    nanos = new long[places.length];
    ends = new int[places.length];
    int end = 0;
    for (int i = 0; i < places.length; i++) {
      nanos[i] = messages.get(places[i]).begunNanos();
      end = Math.max(end, places[i] + 1);
      ends[i] = end;
    }
  }

  /** Returns the index after the highest message whose write started before {@code time}. */
  int endAt(long time) {
    int at = Arrays.binarySearch(nanos, time);
    int from = at < 0 ? -at - 1 : at;
    while (from > 0 && nanos[from - 1] == time) {
      from--;
    }
    return from == 0 ? 0 : ends[from - 1];
  }
}
