package dev.weir.node.store;

import dev.weir.messages.Call;
import dev.weir.messages.History;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Slice;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * Reads history pages: looks up the channel's bucket index, then scans the buckets that it lists. A
 * page typically costs two reads, even in a channel that was idle for years. It costs one if the
 * newest bucket is known to fill it.
 */
final class HistoryReader {

  private static final Bucket LAST_BUCKET = Bucket.of(MessageId.MAX);

  private final BucketScan.Context context;
  private final BucketIndex index;
  private final NewestBucketHints newest;
  private final InstantSource wall;
  private final Duration clockDrift;

  /** A scan's result, and whether the index has any bucket in the scan's direction. */
  private record IndexedScan(ScanResult result, boolean indexed) {}

  /**
   * The limits of one scan: messages, bytes, and {@code 1 / shares} of the request's read limits.
   */
  private record Budget(int limit, int bytes, int shares) {}

  HistoryReader(
      BucketScan.Context context, BucketIndex index, InstantSource wall, Duration clockDrift) {
    this.context = context;
    this.index = index;
    this.newest = new NewestBucketHints(wall);
    this.wall = wall;
    this.clockDrift = clockDrift;
  }

  CompletionStage<Page> page(History request, Call call) {
    ChannelId channel = request.channel();
    Budget all = new Budget(request.limit(), Page.MAX_BYTES, 1);
    CompletionStage<Page> page =
        switch (request.slice()) {
          case Slice.Newest() ->
              side(new BucketScan.Bounds(channel, ScanDirection.DOWN, Long.MAX_VALUE, call), all)
                  .thenApply(side -> followable(ScanResult.newestPage(side.result)));
          case Slice.Before(MessageId id) -> before(channel, id, all, call);
          case Slice.After(MessageId id) ->
              above(channel, id, all, call)
                  .thenCompose(side ->
                      unlessEmpty(channel, side, ScanResult.pageAfter(id, side.result), call));
          case Slice.Since(MessageId id) -> since(channel, id, all, call);
          case Slice.Around(MessageId id) -> around(request, id, call);
        };
    return page.thenApply(this::counted);
  }

  private CompletionStage<Page> before(ChannelId channel, MessageId id, Budget budget, Call call) {
    CompletionStage<IndexedScan> side =
        id.value() == Long.MIN_VALUE
            ? nothing(id)
            : side(
                new BucketScan.Bounds(channel, ScanDirection.DOWN, id.value() - 1, call), budget);
    return side.thenCompose(found ->
        unlessEmpty(channel, found, followable(ScanResult.pageBefore(id, found.result)), call));
  }

  /**
   * Moves the newer cursor of an empty partial page out of the future. A follower would otherwise
   * skip messages that still arrive in the current bucket.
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
   * The scan starts at the channel's end, so its index read also shows whether the channel is
   * empty.
   */
  private CompletionStage<Page> since(ChannelId channel, MessageId id, Budget budget, Call call) {
    if (id.value() == Long.MAX_VALUE) {
      return nothing(id)
          .thenCompose(
              side -> unlessEmpty(channel, side, ScanResult.pageSince(id, side.result), call));
    }
    return side(
            new BucketScan.Bounds(
                channel, ScanDirection.DOWN, Long.MAX_VALUE, id.value() + 1, call),
            budget)
        .thenApply(side -> side.indexed ? ScanResult.pageSince(id, side.result) : Page.EMPTY);
  }

  private CompletionStage<Page> around(History request, MessageId id, Call call) {
    int atOrBelow = (request.limit() + 1) / 2;
    int above = request.limit() - atOrBelow;
    int shares = above == 0 ? 1 : 2;
    CompletionStage<IndexedScan> down =
        side(
            new BucketScan.Bounds(request.channel(), ScanDirection.DOWN, id.value(), call),
            new Budget(atOrBelow, Page.MAX_BYTES / 2, shares));
    CompletionStage<IndexedScan> up =
        above == 0
            ? CompletableFuture.completedStage(
                new IndexedScan(new ScanResult(List.of(), ScanResult.End.FULL, id.value()), false))
            : above(request.channel(), id, new Budget(above, Page.MAX_BYTES / 2, shares), call);
    return down.thenCombine(
            up,
            (lower, upper) ->
                unlessEmpty(
                    request.channel(),
                    new IndexedScan(lower.result, lower.indexed || upper.indexed),
                    ScanResult.pageAround(id, lower.result, upper.result),
                    call))
        .thenCompose(page -> page);
  }

  private CompletionStage<IndexedScan> above(
      ChannelId channel, MessageId id, Budget budget, Call call) {
    return id.value() == Long.MAX_VALUE
        ? nothing(id)
        : side(new BucketScan.Bounds(channel, ScanDirection.UP, id.value() + 1, call), budget)
            .thenApply(side -> new IndexedScan(inThePast(side.result, id), side.indexed));
  }

  /** STRONG reads always read the index, because that read also repairs it. */
  private CompletionStage<IndexedScan> side(BucketScan.Bounds bounds, Budget budget) {
    Optional<Bucket> only =
        bounds.call().level() == ReadLevel.STRONG
            ? Optional.empty()
            : newest.only(bounds, budget.limit);
    return only.isPresent() ? within(only.get(), bounds, budget) : byIndex(bounds, budget);
  }

  /** Scans only the newest bucket, and falls back to the index if that is not enough. */
  private CompletionStage<IndexedScan> within(
      Bucket only, BucketScan.Bounds bounds, Budget budget) {
    BucketScan scan = newScan(bounds, budget);
    return scan.run(List.of(only), false)
        .thenCompose(result -> {
          if (result.end() == ScanResult.End.NOTHING_FURTHER
              && !NewestBucketHints.endsWithin(only, bounds)) {
            return byIndex(bounds, budget);
          }
          if (bounds.isWhole() && result.end() == ScanResult.End.FULL) {
            newest.recordScan(bounds.channel(), only, scan.seenInFirstBucket(), budget.limit);
          }
          return CompletableFuture.completedStage(new IndexedScan(result, true));
        });
  }

  private CompletionStage<IndexedScan> byIndex(BucketScan.Bounds bounds, Budget budget) {
    int buckets = context.limits().maxBucketReads() / budget.shares;
    CompletionStage<List<Bucket>> indexed =
        index.buckets(
            bounds.channel(),
            Bucket.of(bounds.from()),
            bounds.direction(),
            buckets + 1,
            bounds.call());
    BucketScan scan = newScan(bounds, budget);
    if (bounds.isWhole()) {
      scan.prefetch(newest.likely(bounds.channel()));
    }
    return indexed.thenCompose(found -> {
      List<Bucket> ahead =
          found.stream().filter(bucket -> !bounds.range(bucket).isEmpty()).toList();
      List<Bucket> first = ahead.subList(0, Math.min(buckets, ahead.size()));
      return scan.run(first, ahead.size() > buckets)
          .thenApply(result -> {
            if (!found.isEmpty()) {
              updateHints(bounds, found, scan, budget.limit, found.size() > buckets);
            }
            return new IndexedScan(result, !found.isEmpty());
          });
    });
  }

  private void updateHints(
      BucketScan.Bounds bounds,
      List<Bucket> found,
      BucketScan scan,
      int wanted,
      boolean indexHasMore) {
    if (bounds.isWhole()) {
      newest.recordScan(bounds.channel(), found.getFirst(), scan.seenInFirstBucket(), wanted);
    } else if (bounds.direction() == ScanDirection.UP && !indexHasMore) {
      newest.recordNewest(bounds.channel(), found.getLast());
    } else if (bounds.from() == Long.MAX_VALUE) {
      newest.recordNewest(bounds.channel(), found.getFirst());
    }
  }

  private BucketScan newScan(BucketScan.Bounds bounds, Budget budget) {
    return new BucketScan(
        context, bounds, new ScanResult.Builder(budget.limit, budget.bytes), budget.shares);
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
  private CompletionStage<Page> unlessEmpty(
      ChannelId channel, IndexedScan side, Page page, Call call) {
    if (side.indexed || !page.messages().isEmpty()) {
      return CompletableFuture.completedStage(page);
    }
    return index
        .buckets(channel, LAST_BUCKET, ScanDirection.DOWN, 1, call)
        .thenApply(buckets -> buckets.isEmpty() ? Page.EMPTY : page);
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
