package dev.weir.client;

import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The state behind a {@link Page#newer} cursor, with which an application (a follower) polls a
 * channel for new messages. It holds the cursor's position, and the delivered ids below it. The ids
 * are needed because a message can be stored after higher ids were read. Immutable.
 *
 * <pre>
 *        long rescan            short rescan      position
 * ────────────┼──────────────────────┼───────────────┼──────────►  ids
 *   settled   │  re-read every 30 s  │ every second  │ not read yet
 * </pre>
 */
final class CursorState {

  /** How far back and how often a rescan reads. */
  enum Lookback {

    /** Finds nearly all late messages, within about a second. */
    SHORT(Duration.ofSeconds(4), Duration.ofSeconds(1)),

    /**
     * Finds the rest. 130 s is the longest deadline (60 s), plus the default {@code
     * limits.clock-drift} (60 s), plus 10 s for node clock skew and coalescing.
     */
    LONG(Duration.ofSeconds(130), Duration.ofSeconds(30));

    private final long windowMillis;
    private final long intervalNanos;

    Lookback(Duration window, Duration interval) {
      this.windowMillis = window.toMillis();
      this.intervalNanos = interval.toNanos();
    }

    /** The highest id below the window. In whole seconds, so that followers' reads coalesce. */
    long settled(SendTime now) {
      long seconds = TimeUnit.MILLISECONDS.toSeconds(now.nodeMillis() - windowMillis);
      return MessageId.floor(TimeUnit.SECONDS.toMillis(Math.max(0, seconds))).value() - 1;
    }
  }

  /**
   * When a request was sent.
   *
   * @param nodeMillis node time since 1970
   * @param nanos ticker time
   */
  record SendTime(long nodeMillis, long nanos) {}

  /** The page that a rescan read. */
  record RescanResult(Rescan rescan, Page page, Receipt receipt) {

    /** The page is complete from the rescan's start up to this id. */
    private long readTo() {
      boolean whole = page.messages().size() < History.MAX_LIMIT && !page.partial();
      return whole
          ? Long.MAX_VALUE
          : page.newer().map(newer -> newer.id().value()).orElse(Long.MAX_VALUE);
    }
  }

  /** A page for the application, with its cursor's state if messages can still arrive late. */
  record NextPage(Page page, Optional<CursorState> state) {}

  /** Keeps a database that is too slow for rescans from delaying every page. */
  private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ChannelId channel;
  private final long position;
  private final DeliveredIds delivered;
  private final List<Rescan> rescans;

  private CursorState(
      ChannelId channel, long position, DeliveredIds delivered, List<Rescan> rescans) {
    this.channel = channel;
    this.position = position;
    this.delivered = delivered;
    this.rescans = rescans;
  }

  /** Starts tracking with a first page. */
  static NextPage begin(History request, Page page, SendTime sent) {
    if (page.newer().isEmpty() || isSettled(page.newer().get(), sent)) {
      return new NextPage(page, Optional.empty());
    }
    long first = beginning(request, page);
    List<Rescan> rescans =
        List.of(
            Rescan.begin(Lookback.SHORT, first, sent), Rescan.begin(Lookback.LONG, first, sent));
    Slice.After cursor = new Slice.After(page.newer().get().id());
    Page own = new Page(page.messages(), page.older(), Optional.of(cursor), page.partial());
    long position = cursor.id().value();
    return new NextPage(
        own, of(request.channel(), position, DeliveredIds.NONE, page.messages(), rescans));
  }

  private static boolean isSettled(Slice.After cursor, SendTime now) {
    return cursor.id().value() <= Lookback.LONG.settled(now);
  }

  /**
   * Returns the id above which tracking starts. Messages below the first page never count as late.
   */
  private static long beginning(History request, Page page) {
    return request.slice() instanceof Slice.After after
        ? after.id().value()
        : page.older().map(older -> older.id().value() - 1).orElse(Long.MIN_VALUE);
  }

  private static Optional<CursorState> of(
      ChannelId channel,
      long position,
      DeliveredIds before,
      List<Message> messages,
      List<Rescan> rescans) {
    long lowest = Long.MAX_VALUE;
    for (Rescan rescan : rescans) {
      lowest = Math.min(lowest, rescan.from());
    }
    if (lowest >= position) {
      return Optional.empty();
    }
    DeliveredIds delivered = before.with(messages, lowest);
    List<Rescan> remembered =
        delivered.forgotten() <= lowest
            ? rescans
            : rescans.stream().map(rescan -> rescan.above(delivered.forgotten())).toList();
    return Optional.of(new CursorState(channel, position, delivered, remembered));
  }

  ChannelId channel() {
    return channel;
  }

  /** The rescans to run with the next page. */
  List<Rescan> due(long nowNanos) {
    return rescans.stream().filter(rescan -> rescan.isDue(position, nowNanos)).toList();
  }

  /**
   * Adds late messages to the next page. If they exceed the limit, the newest messages move to the
   * following page.
   *
   * @param request the request for messages above the position
   * @param fetched its answer
   * @param results the results of the concurrent rescans
   */
  NextPage next(History request, Page fetched, List<RescanResult> results, SendTime sent) {
    if (fetched.newer().isEmpty()) {
      return new NextPage(fetched, Optional.empty());
    }
    List<Message> late = late(results);
    List<Message> all =
        late.isEmpty()
            ? fetched.messages()
            : Stream.concat(fetched.messages().stream(), late.stream()).toList();
    boolean cut = all.size() > request.limit();
    List<Message> messages = cut ? all.subList(all.size() - request.limit(), all.size()) : all;
    long reached =
        cut ? Math.max(position, messages.get(0).id().value()) : fetched.newer().get().id().value();
    Page page =
        new Page(
            messages,
            fetched.older(),
            Optional.of(new Slice.After(new MessageId(reached))),
            fetched.partial() && !cut);
    List<Rescan> next =
        rescans.stream()
            .map(rescan -> cut ? rescan.repeated(position, sent) : after(rescan, results, sent))
            .toList();
    return new NextPage(page, of(channel, reached, delivered, messages, next));
  }

  private Rescan after(Rescan rescan, List<RescanResult> results, SendTime sent) {
    for (RescanResult one : results) {
      if (one.rescan.equals(rescan)) {
        return rescan.after(one.readTo(), position, sent);
      }
    }
    boolean failed = rescan.isDue(position, sent.nanos());
    return failed ? rescan.dueAt(sent.nanos() + PAUSE_AFTER_FAILURE_NANOS) : rescan;
  }

  /** The undelivered messages up to the position, newest first. */
  private List<Message> late(List<RescanResult> results) {
    NavigableMap<MessageId, Message> late = new TreeMap<>();
    for (RescanResult one : results) {
      for (Message message : one.page.messages()) {
        long id = message.id().value();
        if (id <= position && !delivered.contains(id)) {
          late.put(message.id(), message);
        }
      }
    }
    return List.copyOf(late.descendingMap().values());
  }

  /**
   * A periodic re-read of ids that a follower has passed, because messages may still arrive there.
   *
   * <p>A pass over a busy channel takes several reads, one with each of the follower's requests. If
   * the next pass is due first, it starts over, so that the lower bound keeps up with the time.
   *
   * @param from the exclusive lower bound
   * @param resume the id above which an unfinished pass continues; otherwise {@code from}
   * @param dueNanos ticker time of the next pass
   */
  record Rescan(Lookback lookback, long from, long resume, long dueNanos) {

    /** The first rescan of a follower that has just read everything above {@code from}. */
    static Rescan begin(Lookback lookback, long from, SendTime sent) {
      long lowest = Math.max(from, lookback.settled(sent));
      return new Rescan(lookback, lowest, lowest, sent.nanos() + lookback.intervalNanos);
    }

    boolean isDue(long position, long nowNanos) {
      return from < position && (resume > from || nowNanos - dueNanos >= 0);
    }

    /** The id above which a read at this time starts. */
    long start(long nowNanos) {
      return nowNanos - dueNanos >= 0 ? from : resume;
    }

    /** Advances past a read that covered ids up to {@code readTo}. */
    Rescan after(long readTo, long position, SendTime sent) {
      long lowest = from;
      long next = dueNanos;
      if (start(sent.nanos()) == from) {
        long settled = lookback.settled(sent);
        lowest = Math.max(from, Math.min(settled, readTo));
        next = readTo < settled ? sent.nanos() : sent.nanos() + lookback.intervalNanos;
      }
      return new Rescan(
          lookback, lowest, readTo < position ? Math.max(lowest, readTo) : lowest, next);
    }

    /** Reads with the next request, because the page had no room for all messages. */
    Rescan repeated(long position, SendTime sent) {
      return isDue(position, sent.nanos()) ? this : dueAt(sent.nanos());
    }

    /** Starts the next pass at this time, and reads nothing until then. */
    Rescan dueAt(long atNanos) {
      return new Rescan(lookback, from, from, atNanos);
    }

    /** Raises the lower bound to at least {@code least}. */
    Rescan above(long least) {
      return least <= from ? this : new Rescan(lookback, least, Math.max(least, resume), dueNanos);
    }
  }
}
