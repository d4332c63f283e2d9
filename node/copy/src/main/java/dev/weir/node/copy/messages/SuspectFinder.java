package dev.weir.node.copy.messages;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Gatherers.mapConcurrent;
import static java.util.stream.Gatherers.windowFixed;

import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import dev.weir.node.copy.rows.CopyClock;
import dev.weir.node.copy.rows.KeyPrefix;
import dev.weir.node.copy.rows.Pacer;
import dev.weir.node.copy.rows.TokenRange;
import dev.weir.node.copy.rows.read.TableReader;
import dev.weir.topology.ChannelId;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Finds the keys at which a source table and the Weir messages copied from it may differ
 * (suspects). It reads both sides in bulk; {@link #look} then rereads single keys.
 *
 * <p>The sides are partitioned differently, so no single scan can merge them. Each side is scanned
 * in its own order, and its rows are looked up in the other.
 */
final class SuspectFinder {

  private static final int CHANNELS_PER_PAGE = 1_000;

  /** What is left to read of one channel. */
  private record Cursor(ChannelId channel, Slice slice) {}

  /**
   * The copied messages of one page whose rows the source lacks.
   *
   * @param among the number of copied messages in that page
   */
  record Orphans(List<RowKey> keys, int among) {}

  /** The outcome of one page of a channel. */
  private record Step(Orphans suspects, Optional<Cursor> rest) {}

  private final SourceRows source;
  private final StoredMessages target;
  private final RowKeys keys;
  private final Pacer pacer;
  private final CopyClock clock;

  SuspectFinder(SourceRows source, StoredMessages target, Pacer pacer, CopyClock clock) {
    this.source = source;
    this.target = target;
    this.keys = source.keys();
    this.pacer = pacer;
    this.clock = clock;
  }

  /**
   * Reads up to {@link TableReader#MAX_LOOKS} keys, Weir first. A message that Weir has and the
   * source then lacks was therefore deleted, not merely written late.
   */
  List<Look> look(List<RowKey> some, Runnable onRead) {
    List<Optional<Message>> stored =
        some.stream().gather(mapConcurrent(StoredMessages.CONCURRENCY, this::stored)).toList();
    List<Wanted> wanted = source.look(some, onRead);
    List<Look> looks = new ArrayList<>();
    for (int i = 0; i < some.size(); i++) {
      looks.add(Look.of(wanted.get(i), stored.get(i), keys));
    }
    return looks;
  }

  Optional<Message> stored(RowKey key) {
    return keys.idOf(key).flatMap(id -> target.get(key.channel(), id));
  }

  /** Finds the rows that Weir lacks or holds differently. */
  List<RowKey> among(List<RowGroups.Row> rows) {
    return rows.stream()
        .map(RowGroups.Row::wanted)
        .collect(groupingBy(wanted -> wanted.key().partition()))
        .values()
        .stream()
        .gather(mapConcurrent(StoredMessages.CONCURRENCY, this::inPartition))
        .flatMap(List::stream)
        .toList();
  }

  private List<RowKey> inPartition(List<Wanted> rows) {
    TreeMap<MessageId, Wanted> byId = new TreeMap<>();
    List<RowKey> suspects = new ArrayList<>();
    for (Wanted row : rows) {
      Optional<MessageId> id = keys.idOf(row.key());
      if (row instanceof Wanted.Unfit) {
        suspects.add(row.key());
      } else if (id.isPresent()) {
        byId.put(id.get(), row);
      }
    }
    Map<MessageId, Message> stored = stored(rows.getFirst().key().channel(), byId);
    byId.forEach((id, row) -> {
      Message message = stored.get(id);
      boolean isEqual =
          row instanceof Wanted.Present present
              ? present.message().equals(message)
              : message == null;
      if (!isEqual) {
        suspects.add(row.key());
      }
    });
    return suspects;
  }

  /** Reads the messages with the given ids. Each page starts at the highest id that is left. */
  private Map<MessageId, Message> stored(ChannelId channel, TreeMap<MessageId, Wanted> ids) {
    Map<MessageId, Message> stored = new HashMap<>();
    MessageId highest = ids.isEmpty() ? null : ids.lastKey();
    while (highest != null) {
      Slice slice =
          highest.equals(MessageId.MAX)
              ? Slice.newest()
              : Slice.before(new MessageId(highest.value() + 1));
      Page page = target.page(channel, slice, ids.size());
      for (Message message : page.messages()) {
        if (ids.containsKey(message.id())) {
          stored.put(message.id(), message);
        }
      }
      highest = page.older().map(older -> ids.lowerKey(older.id())).orElse(null);
    }
    return stored;
  }

  /** Finds the copied messages without a row, in the channels whose own tokens lie in the range. */
  void onlyInWeir(TokenRange range, Consumer<Orphans> suspects) {
    Optional<ChannelId> last = Optional.empty();
    while (true) {
      List<ChannelId> channels = target.channels(range, last, CHANNELS_PER_PAGE);
      onlyInWeir(channels, _ -> true, suspects);
      if (channels.size() < CHANNELS_PER_PAGE) {
        return;
      }
      last = Optional.of(channels.getLast());
    }
  }

  /**
   * Finds the messages copied from one partition whose rows the source lacks. It reads the whole
   * channel, because only the application knows which ids a partition holds.
   */
  void onlyInWeir(KeyPrefix partition, Consumer<Orphans> suspects) {
    onlyInWeir(
        List.of(keys.channelOf(partition.values())),
        key -> key.partition().equals(partition.values()),
        suspects);
  }

  /** Reads one page each of a few channels at a time. {@code suspects} runs on this thread. */
  private void onlyInWeir(
      List<ChannelId> channels, Predicate<RowKey> selected, Consumer<Orphans> suspects) {
    var open = new ArrayDeque<Cursor>();
    channels.forEach(channel -> open.add(new Cursor(channel, Slice.newest())));
    while (!open.isEmpty()) {
      long start = clock.nanoTime().getAsLong();
      List<Cursor> some = new ArrayList<>();
      while (!open.isEmpty() && some.size() < StoredMessages.CONCURRENCY) {
        some.add(open.remove());
      }
      List<Step> steps =
          some.stream().gather(mapConcurrent(some.size(), each -> step(each, selected))).toList();
      pacer.rest(clock.nanoTime().getAsLong() - start);
      for (Step step : steps) {
        step.rest.ifPresent(open::add);
        suspects.accept(step.suspects);
      }
    }
  }

  private Step step(Cursor cursor, Predicate<RowKey> selected) {
    Page page = target.page(cursor.channel, cursor.slice, History.MAX_LIMIT);
    List<RowKey> copied =
        page.messages().stream()
            .flatMap(message -> keys.origin(cursor.channel, message).stream())
            .filter(selected)
            .toList();
    List<RowKey> missing =
        copied.stream().collect(groupingBy(RowKey::partition)).values().stream()
            .flatMap(partition -> partition.stream().gather(windowFixed(SourceRows.MAX_IDS)))
            .flatMap(some -> source.missing(some).stream())
            .toList();
    return new Step(
        new Orphans(missing, copied.size()),
        page.older().map(older -> new Cursor(cursor.channel, older)));
  }
}
