package dev.weir.node.chat.store.layout;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.weir.messages.Call;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.MessageId;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Caches each channel's {@link ChannelLayout}, so that most requests find a message's partition
 * without a query.
 *
 * <p>A {@link ChangeLog} that was read at a local quorum shows every change of bucket width that
 * starts within the next 40 minutes, because {@link Agreement} commits none on shorter notice. The
 * layout is final for ids up to that time, or up to the first change without a verdict (committed
 * or aborted). Stored ids are at most 20 minutes ahead, so a cached layout serves all requests for
 * 20 minutes, and those about older ids for ever.
 *
 * <p>Methods take {@code upToId}, the highest id that the request touches. Their layout is right
 * for every id up to it that a message can have. An edit or deletion of a later id has no effect in
 * any bucket, because its timestamp is older than that message.
 */
public final class Layouts {

  /** The limit on cached channels plus their changes. Each takes at most 200 bytes. */
  private static final int MAX_CACHED = 200_000;

  private final LayoutTables tables;
  private final LayoutScale scale;
  private final InstantSource wall;
  private final Ticker ticker;
  private final Consumer<LayoutEvent> events;
  private final Agreement agreement;
  private final BackgroundWork background;
  private final GrowthMonitor growth;
  private final SharedStatements<LogRead, Map<Change, Boolean>> logs;
  private final SharedStatements<Verdict, Boolean> verdicts;
  private final Cache<ChannelId, Known> known =
      Caffeine.newBuilder()
          .executor(Runnable::run)
          .maximumWeight(MAX_CACHED)
          .weigher((ChannelId _, Known entry) -> 1 + entry.layout().changes().size())
          .build();

  /** A reading of both clocks. */
  public record Moment(long millis, long nanos) {}

  /**
   * The result of one read of a log.
   *
   * @param read when the read was sent
   * @param doubtMillis the start of the first change without a verdict
   */
  private record Known(ChannelLayout layout, Moment read, long doubtMillis) {}

  private record LogRead(ChannelId channel, ReadLevel level) {}

  private record Verdict(ChannelId channel, Change change) {}

  /** Creates an empty cache. It locks {@code random} while drawing from it. */
  public Layouts(
      LayoutTables tables,
      LayoutScale scale,
      InstantSource wall,
      Ticker ticker,
      RandomGenerator random,
      Consumer<LayoutEvent> events) {
    this.tables = tables;
    this.scale = scale;
    this.wall = wall;
    this.ticker = ticker;
    this.events = events;
    this.agreement = new Agreement(scale, wall, random);
    this.background = new BackgroundWork(ticker);
    this.logs = new SharedStatements<>((key, call) -> tables.channel(key.channel()).read(call));
    this.verdicts =
        new SharedStatements<>(
            (key, call) -> agreement.resolve(tables.channel(key.channel()), key.change(), call));
    this.growth =
        new GrowthMonitor(
            tables, new WidthPolicy(scale, wall), agreement, background, this::reload, events);
  }

  /** Guesses the bucket of a new message from the cache, however old its entry is. */
  public Bucket guessNewest(StorageFormat format, ChannelId channel) {
    return guess(format, channel).bucketOf(MessageId.floor(wall.millis()).value());
  }

  /** Guesses the layout from the cache, however old its entry is. */
  public ChannelLayout guess(StorageFormat format, ChannelId channel) {
    Known entry = known.policy().getIfPresentQuietly(channel);
    return entry == null || !entry.layout().format().equals(format)
        ? new ChannelLayout(format, List.of(), scale)
        : entry.layout();
  }

  /** The layout, if it needs no statement. Renews an entry in the background before it expires. */
  public @Nullable ChannelLayout cached(StorageFormat format, ChannelId channel, long upToId) {
    long nowMillis = wall.millis();
    long needed = neededMillis(upToId, nowMillis);
    if (needed < format.fromMillis()) {
      return new ChannelLayout(format, List.of(), scale);
    }
    Known entry = known.getIfPresent(channel);
    if (entry == null || !entry.layout().format().equals(format)) {
      return null;
    }
    long left = finalBeforeMillis(entry, nowMillis) - needed;
    if (left <= 0) {
      return null;
    }
    if (left < scale.driftMillis() / 2) {
      renew(format, channel);
    }
    return entry.layout();
  }

  /** The layout for a write. Fails only with errors that say that nothing was written. */
  public CompletionStage<ChannelLayout> forWrite(
      StorageFormat format, ChannelId channel, long upToId, Call call) {
    ChannelLayout layout = cached(format, channel, upToId);
    return layout != null
        ? CompletableFuture.completedStage(layout)
        : load(format, channel, upToId, call.at(ReadLevel.SESSION));
  }

  /** The layout for a read. An EVENTUAL read needs only one replica for it. */
  public CompletionStage<ChannelLayout> forRead(
      StorageFormat format, ChannelId channel, long upToId, Call call) {
    if (call.level() != ReadLevel.EVENTUAL) {
      return forWrite(format, channel, upToId, call);
    }
    ChannelLayout layout = cached(format, channel, upToId);
    if (layout != null) {
      return CompletableFuture.completedStage(layout);
    }
    renew(format, channel);
    return load(format, channel, upToId, call);
  }

  /** The present, to be taken before sending a read whose result goes to {@link #learn}. */
  public Moment now() {
    return new Moment(wall.millis(), ticker.nanos());
  }

  /** The layout for all ids, from a log that the caller has read at the call's level. */
  public CompletionStage<ChannelLayout> learn(
      StorageFormat format, ChannelId channel, Map<Change, Boolean> log, Moment read, Call call) {
    return settle(channel, log, neededMillis(Long.MAX_VALUE, read.millis()), call)
        .thenApply(settled -> remember(format, channel, settled, read, call));
  }

  /** Reports a stored message, so that the width follows the channel's growth. */
  public void appended(ChannelId channel, ChannelLayout layout, long id, int bodyBytes) {
    if (layout.format().covers(id)) {
      growth.appended(channel, layout, id, bodyBytes);
    }
  }

  private long neededMillis(long upToId, long nowMillis) {
    return Math.min(Bucket.millisOf(upToId), nowMillis + scale.aheadMillis());
  }

  /**
   * The time before which the entry's layout is final. Both clocks count, so that a wall clock that
   * was ahead during the read cannot extend it.
   */
  private long finalBeforeMillis(Known entry, long nowMillis) {
    long ageMillis = TimeUnit.NANOSECONDS.toMillis(ticker.nanos() - entry.read().nanos());
    long readMillis = Math.min(entry.read().millis(), nowMillis - ageMillis);
    return Math.min(readMillis + scale.horizonMillis(), entry.doubtMillis());
  }

  private void renew(StorageFormat format, ChannelId channel) {
    background.run(channel, call -> reload(format, channel, call));
  }

  private CompletionStage<ChannelLayout> reload(
      StorageFormat format, ChannelId channel, Call call) {
    return load(format, channel, Long.MIN_VALUE, call);
  }

  private CompletionStage<ChannelLayout> load(
      StorageFormat format, ChannelId channel, long upToId, Call call) {
    Moment read = now();
    return logs.next(new LogRead(channel, call.level()), call)
        .thenCompose(log -> settle(channel, log, neededMillis(upToId, read.millis()), call))
        .thenApply(settled -> remember(format, channel, settled, read, call));
  }

  /**
   * Gets the verdicts that the request needs. Those on other overdue changes are fetched in the
   * background, because a region may be cut off by the time that they are needed.
   */
  private CompletionStage<Map<Change, Boolean>> settle(
      ChannelId channel, Map<Change, Boolean> log, long neededMillis, Call call) {
    CompletionStage<Map<Change, Boolean>> settled = CompletableFuture.completedStage(log);
    for (Map.Entry<Change, Boolean> entry : log.entrySet()) {
      Change change = entry.getKey();
      if (entry.getValue()) {
        continue;
      }
      if (change.fromMillis() <= neededMillis) {
        settled = settled.thenCompose(before -> withVerdict(channel, before, change, call));
      } else if (!agreement.isInTime(change)) {
        background.run(change, own -> agreement.resolve(tables.channel(channel), change, own));
      }
    }
    return settled;
  }

  private CompletionStage<Map<Change, Boolean>> withVerdict(
      ChannelId channel, Map<Change, Boolean> log, Change change, Call call) {
    return verdicts
        .next(new Verdict(channel, change), call)
        .handle((committed, failure) -> {
          if (failure != null) {
            events.accept(LayoutEvent.CHANGE_IN_DOUBT);
            throw inDoubt(channel, WeirException.of(failure));
          }
          Map<Change, Boolean> after = new HashMap<>(log);
          after.compute(change, (_, _) -> committed ? Boolean.TRUE : null);
          return after;
        });
  }

  private ChannelLayout remember(
      StorageFormat format, ChannelId channel, Map<Change, Boolean> log, Moment read, Call call) {
    List<Change> committed = new ArrayList<>();
    long doubtMillis = Long.MAX_VALUE;
    for (Map.Entry<Change, Boolean> entry : log.entrySet()) {
      if (entry.getValue()) {
        committed.add(entry.getKey());
      } else {
        doubtMillis = Math.min(doubtMillis, entry.getKey().fromMillis());
      }
    }
    ChannelLayout layout = new ChannelLayout(format, committed, scale);
    // A single replica may have missed an announcement.
    if (call.level() != ReadLevel.EVENTUAL) {
      known.put(channel, new Known(layout, read, doubtMillis));
    }
    return layout;
  }

  private static WeirException inDoubt(ChannelId channel, WeirException cause) {
    return new WeirException(
        ErrorCode.UNAVAILABLE,
        ("channel %d is changing its bucket width, and the outcome needs a majority of all"
                + " regions' replicas; try again later: %s")
            .formatted(channel.value(), cause.getMessage()),
        cause);
  }
}
