package dev.weir.node.chat.store;

import dev.weir.messages.Call;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Slice;
import dev.weir.messages.Ticker;
import dev.weir.node.chat.store.layout.Bucket;
import dev.weir.node.chat.store.layout.ChannelLayout;
import dev.weir.node.chat.store.layout.Layouts;
import dev.weir.node.chat.store.layout.StorageFormat;
import dev.weir.node.database.driver.DriverErrors;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads a page of a channel's messages: looks up the {@link BucketIndex}, then scans the buckets
 * (partitions) that it lists. A page typically costs two reads, even in a channel that was idle for
 * years. It costs one if the newest bucket is known to fill it.
 *
 * <p>In {@linkplain StorageFormat format 2}, a read of the newest page tries the channel's initial
 * bucket first. Its {@link HeadRow} says whether the channel has other buckets, so a small channel
 * costs one read.
 */
final class HistoryReader {

  private final BucketScan.Context context;
  private final BucketIndex index;
  private final MessageAppender appender;
  private final Layouts layouts;
  private final CqlLayoutTables heads;
  private final OlderMessages older;
  private final StorageFormat format;
  private final NewestBucketHints newest;
  private final InstantSource wall;
  private final Ticker ticker;
  private final Duration clockDrift;

  /** The channel of a request, with a layout that is final for the requested ids. */
  private record Source(ChannelId channel, ChannelLayout layout, Call call) {

    BucketScan.Bounds down(long from, long to) {
      return new BucketScan.Bounds(channel, layout, ScanDirection.DOWN, from, to, call);
    }

    BucketScan.Bounds down(long from) {
      return down(from, Long.MIN_VALUE);
    }

    BucketScan.Bounds up(long from) {
      return new BucketScan.Bounds(channel, layout, ScanDirection.UP, from, Long.MAX_VALUE, call);
    }
  }

  /** A scan's result, and whether the index has any bucket in the scan's direction. */
  private record IndexedScan(ScanResult result, boolean indexed) {}

  /**
   * The limits of one scan: messages, bytes, time, and {@code 1 / shares} of the request's read
   * limits.
   */
  private record Budget(int limit, int bytes, int shares, PageTime time) {}

  HistoryReader(
      FormatMessages.Tables tables,
      StorageFormat format,
      MessageAppender appender,
      BucketScan.Context context) {
    this.appender = appender;
    this.context = context;
    this.index = tables.index;
    this.layouts = tables.layouts;
    this.heads = tables.layoutTables;
    this.older = tables.older;
    this.format = format;
    this.wall = tables.wall;
    this.ticker = tables.ticker;
    this.clockDrift = tables.settings.clockDrift();
    // Buckets of an hour leave no room for more: one drift for the clocks, one for the id.
    Duration margin =
        format.isSwitched()
            ? clockDrift.plus(tables.settings.highestDrift())
            : IndexedBucketCache.TRUSTED_AFTER_END;
    this.newest = new NewestBucketHints(wall, margin);
  }

  CompletionStage<Page> page(History request, Call call) {
    ChannelId channel = request.channel();
    var time = new PageTime(call, context.database().requestTimeout(), ticker);
    var all = new Budget(request.limit(), Page.MAX_BYTES, 1, time);
    if (request.slice() instanceof Slice.Newest && startsAtInitial(channel, call)) {
      return fromInitialBucket(channel, all, call).thenApply(side -> counted(newestPage(side)));
    }
    long upToId =
        request.slice() instanceof Slice.Before(MessageId id) ? id.value() : Long.MAX_VALUE;
    CompletionStage<Page> page =
        layouts
            .forRead(format, channel, upToId, call)
            .thenCompose(layout -> slice(request, new Source(channel, layout, call), all))
            .thenApply(this::counted);
    return call.level() == ReadLevel.STRONG && format.isSwitched()
        ? page.thenCompose(found -> repairingHead(channel, found, call))
        : page;
  }

  private CompletionStage<Page> slice(History request, Source source, Budget all) {
    return switch (request.slice()) {
      case Slice.Newest() -> side(source.down(Long.MAX_VALUE), all).thenApply(this::newestPage);
      case Slice.Before(MessageId id) -> before(source, id, all);
      case Slice.After(MessageId id, _) ->
          above(source, id, all)
              .thenCompose(
                  side -> unlessEmpty(source, side, ScanResult.pageAfter(id, side.result)));
      case Slice.Since(MessageId id) -> since(source, id, all);
      case Slice.Around(MessageId id) -> around(source, id, all);
    };
  }

  private Page newestPage(IndexedScan side) {
    return followable(ScanResult.newestPage(side.result));
  }

  /**
   * Guesses whether the initial bucket holds the newest page. A wrong guess is safe, because {@link
   * #fromInitialBucket} is right for every channel.
   */
  private boolean startsAtInitial(ChannelId channel, Call call) {
    if (wall.millis() < format.fromMillis()
        || call.level() == ReadLevel.STRONG
        || !newest.fitsInitialBucket(channel)
        || !context.purged().unconfirmed(new Partition(channel, Bucket.INITIAL)).isEmpty()
        || context.splitPoints().isSplit(new Partition(channel, Bucket.INITIAL))) {
      return false;
    }
    // The statement reads the layout too, so the guess must start no renewal of it.
    return newest.isNewest(initialBucketOf(layouts.guess(format, channel)));
  }

  /** Reads the layout and the newest rows of the initial bucket in one statement. */
  private CompletionStage<IndexedScan> fromInitialBucket(
      ChannelId channel, Budget budget, Call call) {
    Layouts.Moment sent = layouts.now();
    int rows = Math.min(context.limits().fetchRows(), budget.limit + 1);
    return context
        .messages()
        .selectInitial(channel, rows, call)
        .handle((initialBucket, error) ->
            error == null
                ? layouts
                    .learn(format, channel, initialBucket.head().changes(), sent, call)
                    .thenCompose(layout ->
                        withInitial(new Source(channel, layout, call), initialBucket, budget))
                : withoutInitial(channel, error, budget, call))
        .thenCompose(side -> side);
  }

  private CompletionStage<IndexedScan> withInitial(
      Source source, MessageTable.InitialRows read, Budget budget) {
    BucketScan.Bounds bounds = source.down(Long.MAX_VALUE);
    Bucket initialBucket = initialBucketOf(source.layout);
    if (!newest.isNewest(initialBucket)) {
      return side(bounds, budget);
    }
    CompletionStage<MessageTable.Rows> rows = CompletableFuture.completedStage(read.rows());
    return newScan(bounds, budget)
        .adopting(initialBucket, rows)
        .run(List.of(initialBucket), false)
        .thenCompose(result -> {
          if (result.end() != ScanResult.End.NOTHING_FURTHER
              || !OlderMessages.mayExist(read.head(), format)) {
            if (!result.messages().isEmpty()) {
              newest.recordNewest(source.channel, initialBucket);
            }
            return CompletableFuture.completedStage(new IndexedScan(result, true));
          }
          BucketScan scan = newScan(bounds, budget).adopting(initialBucket, rows);
          return byIndex(scan, bounds, budget)
              .thenApply(side -> {
                if (side.indexed && !scan.endedInFormat1()) {
                  older.foundNone(source.channel, read.head(), source.layout);
                }
                return side;
              });
        });
  }

  /** Hands the failure to a scan, which then reads the initial bucket in smaller ranges. */
  private CompletionStage<IndexedScan> withoutInitial(
      ChannelId channel, Throwable error, Budget budget, Call call) {
    if (!DriverErrors.mayNeedSmallerRange(error)) {
      return CompletableFuture.failedStage(error);
    }
    return layouts
        .forRead(format, channel, Long.MAX_VALUE, call)
        .thenCompose(layout -> {
          BucketScan.Bounds bounds = new Source(channel, layout, call).down(Long.MAX_VALUE);
          BucketScan scan =
              newScan(bounds, budget)
                  .adopting(initialBucketOf(layout), CompletableFuture.failedStage(error));
          return byIndex(scan, bounds, budget);
        });
  }

  private static Bucket initialBucketOf(ChannelLayout layout) {
    return layout.bucket(Bucket.INITIAL).orElseThrow();
  }

  /**
   * Triggers a read repair of the head row, if the page has messages of format 1. A STRONG read may
   * be the first to bring those into this region. Without their record in the head row ({@link
   * OlderMessages}), later pages would end at the initial bucket.
   */
  private CompletionStage<Page> repairingHead(ChannelId channel, Page page, Call call) {
    return page.messages().isEmpty()
            || format.covers(page.messages().getLast().id().value())
            || !context.database().spansRegions()
        ? CompletableFuture.completedStage(page)
        : heads.head(channel, call).thenApply(head -> page);
  }

  private CompletionStage<Page> before(Source source, MessageId id, Budget budget) {
    CompletionStage<IndexedScan> side =
        id.value() == Long.MIN_VALUE ? nothing(id) : side(source.down(id.value() - 1), budget);
    return side.thenCompose(
        found -> unlessEmpty(source, found, followable(ScanResult.pageBefore(id, found.result))));
  }

  /**
   * Moves the newer cursor of an empty partial page out of the future. A client that polls for new
   * messages would otherwise skip messages that still arrive in the current bucket.
   */
  private Page followable(Page page) {
    MessageId horizon = horizon();
    boolean ahead =
        page.messages().isEmpty()
            && page.newer().filter(newer -> newer.id().compareTo(horizon) > 0).isPresent();
    return ahead
        ? new Page(
            page.messages(), page.older(), Optional.of(new Slice.After(horizon)), page.partial())
        : page;
  }

  /** The id up to which no live append can still arrive. */
  private MessageId horizon() {
    return MessageId.floor(wall.millis() - clockDrift.toMillis());
  }

  /**
   * Reads the newest messages above {@code id}. The scan starts at the channel's end, so its index
   * read also shows whether the channel is empty.
   */
  private CompletionStage<Page> since(Source source, MessageId id, Budget budget) {
    if (id.value() == Long.MAX_VALUE) {
      return nothing(id)
          .thenCompose(side -> unlessEmpty(source, side, ScanResult.pageSince(id, side.result)));
    }
    return side(source.down(Long.MAX_VALUE, id.value() + 1), budget)
        .thenApply(side -> side.indexed ? ScanResult.pageSince(id, side.result) : Page.EMPTY);
  }

  private CompletionStage<Page> around(Source source, MessageId id, Budget all) {
    int atOrBelow = (all.limit + 1) / 2;
    int above = all.limit - atOrBelow;
    int shares = above == 0 ? 1 : 2;
    CompletionStage<IndexedScan> down =
        side(source.down(id.value()), new Budget(atOrBelow, Page.MAX_BYTES / 2, shares, all.time));
    CompletionStage<IndexedScan> up =
        above == 0
            ? CompletableFuture.completedStage(
                new IndexedScan(new ScanResult(List.of(), ScanResult.End.FULL, id.value()), false))
            : above(source, id, new Budget(above, Page.MAX_BYTES / 2, shares, all.time));
    return down.thenCombine(
            up,
            (lower, upper) ->
                unlessEmpty(
                    source,
                    new IndexedScan(lower.result, lower.indexed || upper.indexed),
                    ScanResult.pageAround(id, lower.result, upper.result)))
        .thenCompose(page -> page);
  }

  private CompletionStage<IndexedScan> above(Source source, MessageId id, Budget budget) {
    return id.value() == Long.MAX_VALUE
        ? nothing(id)
        : side(source.up(id.value() + 1), budget)
            .thenApply(side -> new IndexedScan(inThePast(side.result, id), side.indexed));
  }

  /**
   * Scans in one direction, without the index if the newest bucket probably suffices. STRONG reads
   * always read the index, because that read also repairs it.
   */
  private CompletionStage<IndexedScan> side(BucketScan.Bounds bounds, Budget budget) {
    Optional<Bucket> only =
        bounds.call().level() == ReadLevel.STRONG
            ? Optional.empty()
            : newest.only(bounds, budget.limit);
    return only.isPresent()
        ? within(only.get(), bounds, budget)
        : byIndex(newScan(bounds, budget), bounds, budget);
  }

  /** Scans only the newest bucket, and falls back to the index if that is not enough. */
  private CompletionStage<IndexedScan> within(
      Bucket only, BucketScan.Bounds bounds, Budget budget) {
    BucketScan scan = newScan(bounds, budget);
    return scan.run(List.of(only), false)
        .thenCompose(result -> {
          if (result.end() == ScanResult.End.NOTHING_FURTHER
              && !NewestBucketHints.endsWithin(only, bounds)) {
            return byIndex(newScan(bounds, budget), bounds, budget);
          }
          if (bounds.isWhole() && result.end() == ScanResult.End.FULL) {
            newest.recordScan(bounds, only, scan, budget.limit);
          }
          IndexedScan side = new IndexedScan(result, true);
          return result.messages().isEmpty()
              ? CompletableFuture.completedStage(side)
              : appender
                  .requireEntry(
                      bounds.channel(), only, result.messages().getFirst().id(), bounds.call())
                  .thenApply(_ -> side);
        });
  }

  private CompletionStage<IndexedScan> byIndex(
      BucketScan scan, BucketScan.Bounds bounds, Budget budget) {
    int buckets = context.limits().maxBucketReads() / budget.shares;
    CompletionStage<List<Bucket>> indexed =
        index.buckets(
            bounds.channel(),
            bounds.layout(),
            bounds.from(),
            bounds.direction(),
            buckets + 1,
            bounds.call());
    if (bounds.isWhole()) {
      scan.prefetch(newest.likely(bounds.channel(), bounds.layout()));
    }
    return indexed.thenCompose(found -> {
      List<Bucket> ahead =
          orInitial(found, bounds).stream().filter(each -> !bounds.range(each).isEmpty()).toList();
      List<Bucket> first = ahead.subList(0, Math.min(buckets, ahead.size()));
      return scan.run(first, ahead.size() > buckets)
          .thenApply(result -> {
            if (!found.isEmpty()) {
              newest.recordIndexed(bounds, found, scan, budget.limit, found.size() > buckets);
            }
            return new IndexedScan(result, !found.isEmpty() || !result.messages().isEmpty());
          });
    });
  }

  /**
   * In format 2, returns the initial bucket if the index lists none. The newest page shows a first
   * message whose index write has failed, so every page must show it.
   */
  private List<Bucket> orInitial(List<Bucket> found, BucketScan.Bounds bounds) {
    return found.isEmpty() && format.isSwitched()
        ? List.of(initialBucketOf(bounds.layout()))
        : found;
  }

  private BucketScan newScan(BucketScan.Bounds bounds, Budget budget) {
    return new BucketScan(
        context,
        bounds,
        new ScanResult.Builder(budget.limit, budget.bytes),
        budget.shares,
        budget.time);
  }

  /**
   * Moves the edge of a partial upward scan out of the future, so that its cursor skips no new
   * message.
   */
  private ScanResult inThePast(ScanResult up, MessageId from) {
    if (!up.isCut()) {
      return up;
    }
    long horizon = horizon().value();
    MessageId seen = up.messages().isEmpty() ? from : up.messages().getLast().id();
    return new ScanResult(
        up.messages(), up.end(), Math.max(seen.value(), Math.min(up.edge(), horizon)));
  }

  /** The page, or the empty one if the channel has never held a message. */
  private CompletionStage<Page> unlessEmpty(Source source, IndexedScan side, Page page) {
    if (side.indexed || !page.messages().isEmpty()) {
      return CompletableFuture.completedStage(page);
    }
    return index.hasAny(source.channel, source.call).thenApply(any -> any ? page : Page.EMPTY);
  }

  private Page counted(Page page) {
    if (page.partial()) {
      context.events().record(StoreEvent.PARTIAL_PAGE);
    }
    return page;
  }

  private static CompletionStage<IndexedScan> nothing(MessageId id) {
    return CompletableFuture.completedStage(
        new IndexedScan(
            new ScanResult(List.of(), ScanResult.End.NOTHING_FURTHER, id.value()), false));
  }
}
