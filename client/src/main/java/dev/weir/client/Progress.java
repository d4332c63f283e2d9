package dev.weir.client;

import dev.weir.client.Sweep.Moment;
import dev.weir.client.Sweep.Reach;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.util.List;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;

/**
 * The state behind a {@code newer} cursor: its position, and the delivered ids below it. The ids
 * are needed because a message can be stored after higher ids were read. Immutable.
 *
 * <pre>
 *        long rescan            short rescan      position
 * ────────────┼──────────────────────┼───────────────┼──────────►  ids
 *   settled   │  re-read every 30 s  │ every second  │ not read yet
 * </pre>
 */
final class Progress {

  /** The page that a rescan read. */
  record Found(Sweep sweep, Page page, Receipt receipt) {

    /** The page is complete from the rescan's start up to this id. */
    private long readTo() {
      boolean whole = page.messages().size() < History.MAX_LIMIT && !page.partial();
      return whole
          ? Long.MAX_VALUE
          : page.newer().map(newer -> newer.id().value()).orElse(Long.MAX_VALUE);
    }
  }

  /** A page for the application, with its cursor's state if messages can still arrive late. */
  record Step(Page page, Optional<Progress> progress) {}

  /** Keeps a database that is too slow for rescans from delaying every page. */
  private static final long PAUSE_AFTER_FAILURE_NANOS = TimeUnit.SECONDS.toNanos(1);

  private final ChannelId channel;
  private final long position;
  private final DeliveredIds delivered;
  private final List<Sweep> sweeps;

  private Progress(ChannelId channel, long position, DeliveredIds delivered, List<Sweep> sweeps) {
    this.channel = channel;
    this.position = position;
    this.delivered = delivered;
    this.sweeps = sweeps;
  }

  /** Starts tracking with a first page. */
  static Step begin(History asked, Page page, Moment sent) {
    if (page.newer().isEmpty() || isSettled(page.newer().get(), sent)) {
      return new Step(page, Optional.empty());
    }
    long first = beginning(asked, page);
    List<Sweep> sweeps =
        List.of(Sweep.begin(Reach.SHORT, first, sent), Sweep.begin(Reach.LONG, first, sent));
    Slice.After cursor = new Slice.After(page.newer().get().id());
    Page own = new Page(page.messages(), page.older(), Optional.of(cursor), page.partial());
    long position = cursor.id().value();
    return new Step(own, of(asked.channel(), position, DeliveredIds.NONE, page.messages(), sweeps));
  }

  private static boolean isSettled(Slice.After cursor, Moment now) {
    return cursor.id().value() <= Reach.LONG.settled(now);
  }

  /** Messages below the first page never count as late. */
  private static long beginning(History asked, Page page) {
    return asked.slice() instanceof Slice.After after
        ? after.id().value()
        : page.older().map(older -> older.id().value() - 1).orElse(Long.MIN_VALUE);
  }

  private static Optional<Progress> of(
      ChannelId channel,
      long position,
      DeliveredIds before,
      List<Message> messages,
      List<Sweep> sweeps) {
    long lowest = Long.MAX_VALUE;
    for (Sweep sweep : sweeps) {
      lowest = Math.min(lowest, sweep.from());
    }
    if (lowest >= position) {
      return Optional.empty();
    }
    DeliveredIds delivered = before.with(messages, lowest);
    List<Sweep> remembered =
        delivered.forgotten() <= lowest
            ? sweeps
            : sweeps.stream().map(sweep -> sweep.above(delivered.forgotten())).toList();
    return Optional.of(new Progress(channel, position, delivered, remembered));
  }

  ChannelId channel() {
    return channel;
  }

  /** The rescans to run with the next page. */
  List<Sweep> due(long nowNanos) {
    return sweeps.stream().filter(sweep -> sweep.isDue(position, nowNanos)).toList();
  }

  /**
   * Adds late messages to the next page. If they exceed the limit, the newest messages move to the
   * following page.
   *
   * @param asked the request for messages above the position
   * @param news its answer
   * @param found the results of the concurrent rescans
   */
  Step next(History asked, Page news, List<Found> found, Moment sent) {
    if (news.newer().isEmpty()) {
      return new Step(news, Optional.empty());
    }
    List<Message> late = late(found);
    List<Message> all =
        late.isEmpty()
            ? news.messages()
            : Stream.concat(news.messages().stream(), late.stream()).toList();
    boolean cut = all.size() > asked.limit();
    List<Message> messages = cut ? all.subList(all.size() - asked.limit(), all.size()) : all;
    long reached =
        cut ? Math.max(position, messages.get(0).id().value()) : news.newer().get().id().value();
    Page page =
        new Page(
            messages,
            news.older(),
            Optional.of(new Slice.After(new MessageId(reached))),
            news.partial() && !cut);
    List<Sweep> next =
        sweeps.stream()
            .map(sweep -> cut ? sweep.again(sent.nanos()) : after(sweep, found, sent))
            .toList();
    return new Step(page, of(channel, reached, delivered, messages, next));
  }

  private Sweep after(Sweep sweep, List<Found> found, Moment sent) {
    for (Found one : found) {
      if (one.sweep.equals(sweep)) {
        return sweep.after(one.readTo(), sent);
      }
    }
    boolean failed = sweep.isDue(position, sent.nanos());
    return failed ? sweep.again(sent.nanos() + PAUSE_AFTER_FAILURE_NANOS) : sweep;
  }

  /** The undelivered messages up to the position, newest first. */
  private List<Message> late(List<Found> found) {
    NavigableMap<MessageId, Message> late = new TreeMap<>();
    for (Found one : found) {
      for (Message message : one.page.messages()) {
        long id = message.id().value();
        if (id <= position && !delivered.contains(id)) {
          late.put(message.id(), message);
        }
      }
    }
    return List.copyOf(late.descendingMap().values());
  }
}
