package dev.weir.client;

import dev.weir.client.Rescan.Lookback;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * The state in a {@link Page#newer} cursor, with which an application (a follower) polls a channel
 * for new messages. It holds the cursor's position, and the delivered ids below it. The ids are
 * needed because a message can be stored after higher ids were read.
 *
 * <pre>
 *        long rescan            short rescan      position
 * ────────────┼──────────────────────┼───────────────┼──────────►  ids
 *   settled   │  re-read every 30 s  │ every second  │ not read yet
 * </pre>
 *
 * <p>The invariant: a message above the long rescan's lower bound counts as delivered only if it
 * was. So a cursor that forgets ids repeats messages, and misses none.
 *
 * @param digests further delivered ids, of a restored cursor. A rescan of a digest's range replaces
 *     it with those ids
 */
record CursorState(
    ChannelId channel,
    long position,
    DeliveredIds delivered,
    List<IdDigest> digests,
    List<Rescan> rescans)
    implements Slice.Progress {

  /** Keeps a database that is too slow for rescans from delaying every page. */
  private static final long PAUSE_AFTER_FAILURE_MILLIS = 1_000;

  /** The page that a rescan read. */
  record RescanResult(Rescan rescan, Page page, Receipt receipt) {

    /** The page is complete from the read's start up to this id. */
    private long readTo() {
      boolean whole = page.messages().size() < History.MAX_LIMIT && !page.partial();
      return whole
          ? Long.MAX_VALUE
          : page.newer().map(newer -> newer.id().value()).orElse(Long.MAX_VALUE);
    }
  }

  /** Returns a first page with a cursor that tracks it, if messages can still arrive late. */
  static Page begin(History request, Page page, long sentMillis) {
    if (page.newer().isEmpty()) {
      return page;
    }
    MessageId position = page.newer().get().id();
    if (position.value() <= Lookback.LONG.settled(sentMillis)) {
      return page;
    }
    // The earlier time is safe too, and it gives later reads of the page equal cursors.
    long sinceMillis = Math.min(sentMillis, position.unixMillis());
    long first = beginning(request, page);
    List<Rescan> rescans =
        List.of(
            Rescan.begin(Lookback.SHORT, first, sinceMillis),
            Rescan.begin(Lookback.LONG, first, sinceMillis));
    return new CursorState(
            request.channel(), position.value(), DeliveredIds.NONE, List.of(), rescans)
        .delivering(page.messages(), page.older(), page.partial());
  }

  /**
   * Returns the id above which tracking starts. Messages below the first page never count as late.
   */
  private static long beginning(History request, Page page) {
    return request.slice() instanceof Slice.After after
        ? after.id().value()
        : page.older().map(older -> older.id().value() - 1).orElse(Long.MIN_VALUE);
  }

  /** Ids up to this one are no longer tracked. */
  long lowest() {
    long lowest = Long.MAX_VALUE;
    for (Rescan rescan : rescans) {
      lowest = Math.min(lowest, rescan.from());
    }
    return lowest;
  }

  /** Returns a page of these messages, whose cursor counts them as delivered. */
  private Page delivering(List<Message> messages, Optional<Slice.Before> older, boolean partial) {
    long lowest = lowest();
    Optional<Slice.Progress> progress = Optional.empty();
    if (lowest < position) {
      DeliveredIds all = delivered.with(messages, lowest);
      progress =
          Optional.of(
              new CursorState(
                  channel,
                  position,
                  all,
                  digests.isEmpty()
                      ? digests
                      : digests.stream().filter(each -> each.last() > lowest).toList(),
                  all.forgotten() <= lowest
                      ? rescans
                      : rescans.stream().map(each -> each.above(all.forgotten())).toList()));
    }
    var newer = new Slice.After(new MessageId(position), progress);
    return new Page(messages, older, Optional.of(newer), partial);
  }

  /** The rescans to run with the next page. */
  List<Rescan> due(long nowMillis) {
    return rescans.stream().filter(rescan -> rescan.isDue(position, nowMillis)).toList();
  }

  /** The id above which a rescan reads. A digest can be compared only with its whole range. */
  long readFrom(Rescan rescan, long nowMillis) {
    long start = rescan.start(nowMillis);
    return digests.stream()
        .filter(digest -> digest.spans(start))
        .mapToLong(digest -> digest.first() - 1)
        .findAny()
        .orElse(start);
  }

  /**
   * The id up to which a rescan's page shows what is late. If the page ends within a digest, the
   * next read begins with that digest, unless this one did.
   */
  private long checkedTo(RescanResult result, long sentMillis) {
    long start = result.rescan.start(sentMillis);
    long readTo = result.readTo();
    return digests.stream()
        .filter(digest -> digest.spans(readTo) && digest.first() - 1 > start)
        .mapToLong(digest -> digest.first() - 1)
        .findAny()
        .orElse(Math.max(start, readTo));
  }

  /**
   * Adds late messages to the next page. If they exceed the limit, the newest of each kind move to
   * the following page. New messages keep half of the room, so that repeats do not hold them back.
   *
   * @param fetched the messages above the position
   * @param results the results of the concurrent rescans
   */
  Page next(Page fetched, int limit, List<RescanResult> results, long sentMillis) {
    if (fetched.newer().isEmpty()) {
      return fetched;
    }
    List<IdDigest> unread = new ArrayList<>(digests);
    DeliveredIds known = delivered;
    for (RescanResult result : results) {
      known = known.with(takeDigests(unread, result, sentMillis), Long.MIN_VALUE);
    }
    List<Message> late = late(results, known, sentMillis);
    List<Message> fresh = fetched.messages();
    List<Message> lateTaken = oldest(late, limit - Math.min(fresh.size(), limit / 2));
    List<Message> freshTaken = oldest(fresh, limit - lateTaken.size());
    long deliveredTo =
        lateTaken.size() < late.size() ? lateTaken.get(0).id().value() : Long.MAX_VALUE;
    long reached = fetched.newer().get().id().value();
    if (freshTaken.size() < fresh.size()) {
      reached = freshTaken.isEmpty() ? position : freshTaken.get(0).id().value();
    }
    List<Message> messages =
        late.isEmpty() ? fresh : Stream.concat(freshTaken.stream(), lateTaken.stream()).toList();
    List<Rescan> next =
        rescans.stream().map(rescan -> after(rescan, results, deliveredTo, sentMillis)).toList();
    return new CursorState(channel, reached, known, unread, next)
        .delivering(messages, fetched.older(), fetched.partial() && messages.size() < limit);
  }

  private static List<Message> oldest(List<Message> newestFirst, int count) {
    return newestFirst.subList(Math.max(0, newestFirst.size() - count), newestFirst.size());
  }

  /**
   * Removes the digests that a rescan has reached. Returns the messages that they prove delivered,
   * newest first. A digest whose range the page holds only in part proves nothing.
   */
  private List<Message> takeDigests(List<IdDigest> unread, RescanResult result, long sentMillis) {
    long start = result.rescan.start(sentMillis);
    long end = checkedTo(result, sentMillis);
    List<IdDigest> reached =
        unread.stream().filter(digest -> digest.last() > start && digest.first() <= end).toList();
    unread.removeAll(reached);
    return reached.stream()
        .filter(digest -> digest.last() <= result.readTo())
        .flatMap(digest -> digest.deliveredAmong(result.page.messages()).stream())
        .sorted(Comparator.comparing(Message::id).reversed())
        .toList();
  }

  /** The undelivered messages up to the position, newest first. */
  private List<Message> late(List<RescanResult> results, DeliveredIds known, long sentMillis) {
    NavigableMap<MessageId, Message> late = new TreeMap<>();
    for (RescanResult result : results) {
      long start = result.rescan.start(sentMillis);
      long end = Math.min(position, checkedTo(result, sentMillis));
      for (Message message : result.page.messages()) {
        long id = message.id().value();
        if (id > start && id <= end && !known.contains(id)) {
          late.put(message.id(), message);
        }
      }
    }
    return List.copyOf(late.descendingMap().values());
  }

  private Rescan after(
      Rescan rescan, List<RescanResult> results, long deliveredTo, long sentMillis) {
    for (RescanResult result : results) {
      if (result.rescan.equals(rescan)) {
        long doneTo = Math.min(checkedTo(result, sentMillis), deliveredTo);
        return rescan.after(Math.max(doneTo, rescan.start(sentMillis)), position, sentMillis);
      }
    }
    boolean failed = rescan.isDue(position, sentMillis);
    return failed ? rescan.dueAt(sentMillis + PAUSE_AFTER_FAILURE_MILLIS) : rescan;
  }

  @Override
  public String token() {
    return SerializedCursor.format(this);
  }

  @Override
  public String toString() {
    return token();
  }
}
