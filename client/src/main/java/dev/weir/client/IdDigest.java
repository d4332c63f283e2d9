package dev.weir.client;

import dev.weir.messages.Message;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * Stands for the ids that a follower has received in one range, because a cursor's string form has
 * no room for the ids themselves. A rescan compares it with the messages that the range holds.
 *
 * @param hash the sum of the ids' hashes
 */
record IdDigest(long first, long last, int count, long hash) {

  /**
   * The most ids of each digest of a cursor, newest first. A digest that no longer matches has its
   * messages repeated, and most changes are recent. Each range must fit into one page.
   */
  static final List<Integer> CAPACITIES = List.of(4, 16, 64, 256, 900, 900, 900, 900);

  private static IdDigest of(long id) {
    return new IdDigest(id, id, 1, hashOf(id));
  }

  /** The finalizer of SplitMix64. It is part of the string form. */
  private static long hashOf(long id) {
    long mixed = id + 0x9e37_79b9_7f4a_7c15L;
    mixed = (mixed ^ (mixed >>> 30)) * 0xbf58_476d_1ce4_e5b9L;
    mixed = (mixed ^ (mixed >>> 27)) * 0x94d0_49bb_1331_11ebL;
    return mixed ^ (mixed >>> 31);
  }

  /**
   * Merges digests and ids into as many digests as a cursor holds, in order. The oldest ids are
   * dropped if they do not fit, so their messages are repeated.
   *
   * @param gaps no digest reaches across these ids, because undelivered messages follow them
   */
  static List<IdDigest> pack(List<IdDigest> digests, long[] ids, List<Long> gaps) {
    List<IdDigest> parts =
        Stream.concat(digests.stream(), Arrays.stream(ids).mapToObj(IdDigest::of))
            .sorted(Comparator.comparingLong(IdDigest::first).reversed())
            .toList();
    List<IdDigest> packed = new ArrayList<>();
    for (IdDigest older : parts) {
      int at = packed.size() - 1;
      if (at >= 0 && packed.get(at).takes(older, CAPACITIES.get(at), gaps)) {
        IdDigest newer = packed.get(at);
        packed.set(
            at,
            new IdDigest(
                older.first, newer.last, older.count + newer.count, older.hash + newer.hash));
      } else if (packed.size() < CAPACITIES.size()) {
        packed.add(older);
      } else {
        break;
      }
    }
    Collections.reverse(packed);
    return packed;
  }

  private boolean takes(IdDigest older, int capacity, List<Long> gaps) {
    return count + older.count <= capacity
        && gaps.stream().noneMatch(gap -> older.last <= gap && gap < first);
  }

  /** Whether the range has ids up to this one, and above it. */
  boolean spans(long id) {
    return first <= id && id < last;
  }

  /**
   * Returns the messages of the range that were delivered. That is certain only if the range has
   * gained at most two messages and lost none. Otherwise none counts as delivered.
   *
   * @param read includes all messages that the range holds
   */
  List<Message> deliveredAmong(List<Message> read) {
    List<Message> inRange =
        read.stream()
            .filter(each -> first <= each.id().value() && each.id().value() <= last)
            .toList();
    Map<Long, Message> byHash = new HashMap<>();
    inRange.forEach(each -> byHash.put(hashOf(each.id().value()), each));
    long surplus = byHash.keySet().stream().mapToLong(Long::longValue).sum() - hash;
    List<Long> late =
        switch (inRange.size() - count) {
          case 1 -> List.of(surplus);
          case 2 ->
              byHash.keySet().stream().filter(each -> byHash.containsKey(surplus - each)).toList();
          default -> List.of();
        };
    boolean explained =
        late.size() == inRange.size() - count
            && byHash.keySet().containsAll(late)
            && late.stream().mapToLong(Long::longValue).sum() == surplus;
    return explained
        ? inRange.stream().filter(each -> !late.contains(hashOf(each.id().value()))).toList()
        : List.of();
  }
}
