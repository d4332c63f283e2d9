package dev.weir.client;

import dev.weir.messages.Message;
import java.util.Arrays;
import java.util.List;

/**
 * The ids of the messages that an application has received while polling a channel. {@link
 * CursorState} rereads recent messages to find late ones, and skips these ids. Immutable: each
 * addition copies the latest ids, and every {@value #LATEST} messages all ids are copied.
 */
final class DeliveredIds {

  /** The capacity. If a channel has more messages in two minutes, the lowest ids are dropped. */
  static final int MAX = 1 << 16;

  private static final int LATEST = 256;
  private static final long[] EMPTY = {};

  static final DeliveredIds NONE = new DeliveredIds(EMPTY, EMPTY, Long.MIN_VALUE);

  /** Sorted, like {@code latest}. */
  private final long[] most;

  private final long[] latest;
  private final long forgotten;

  private DeliveredIds(long[] most, long[] latest, long forgotten) {
    this.most = most;
    this.latest = latest;
    this.forgotten = forgotten;
  }

  /** Ids up to this one may have been dropped. */
  long forgotten() {
    return forgotten;
  }

  boolean contains(long id) {
    return Arrays.binarySearch(latest, id) >= 0 || Arrays.binarySearch(most, id) >= 0;
  }

  /** Returns the ids above {@code lowest}, in order. */
  long[] above(long lowest) {
    return above(merged(most, latest), lowest);
  }

  @Override
  public boolean equals(Object other) {
    return other instanceof DeliveredIds ids
        && forgotten == ids.forgotten
        && Arrays.equals(latest, ids.latest)
        && Arrays.equals(most, ids.most);
  }

  @Override
  public int hashCode() {
    return Arrays.hashCode(latest);
  }

  /**
   * Returns a copy with the ids of more messages.
   *
   * @param messages newest first
   * @param lowest ids up to this one may be dropped
   */
  DeliveredIds with(List<Message> messages, long lowest) {
    if (messages.isEmpty()) {
      return this;
    }
    long[] added = merged(latest, ids(messages, lowest));
    if (added.length <= LATEST) {
      return new DeliveredIds(most, added, forgotten);
    }
    long[] all = merged(above(most, lowest), added);
    int excess = all.length - MAX;
    return excess <= 0
        ? new DeliveredIds(all, EMPTY, forgotten)
        : new DeliveredIds(above(all, all[excess - 1]), EMPTY, all[excess - 1]);
  }

  private static long[] ids(List<Message> messages, long lowest) {
    int count = messages.size();
    while (count > 0 && messages.get(count - 1).id().value() <= lowest) {
      count--;
    }
    long[] ids = new long[count];
    for (int i = 0; i < count; i++) {
      ids[i] = messages.get(count - 1 - i).id().value();
    }
    return ids;
  }

  private static long[] above(long[] ids, long lowest) {
    int found = Arrays.binarySearch(ids, lowest);
    int first = found >= 0 ? found + 1 : -found - 1;
    return first == 0 ? ids : Arrays.copyOfRange(ids, first, ids.length);
  }

  private static long[] merged(long[] some, long[] others) {
    if (some.length == 0) {
      return others;
    }
    long[] all = Arrays.copyOf(some, some.length + others.length);
    for (int i = 0; i < others.length; i++) {
      all[some.length + i] = others[i];
    }
    if (others.length > 0 && others[0] < some[some.length - 1]) {
      Arrays.sort(all);
    }
    return all;
  }
}
