package dev.weir.node.store;

import com.datastax.oss.driver.api.core.DriverException;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Answer;
import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.AppendBatches;
import dev.weir.messages.BulkProgress;
import dev.weir.messages.Call;
import dev.weir.messages.ChannelNames;
import dev.weir.messages.ChannelPage;
import dev.weir.messages.Channels;
import dev.weir.messages.Deadline;
import dev.weir.messages.Delete;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Edit;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.FindUsedChannels;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.GetChannelNames;
import dev.weir.messages.History;
import dev.weir.messages.ImportChannels;
import dev.weir.messages.ImportDeletions;
import dev.weir.messages.ImportInto;
import dev.weir.messages.ImportProgress;
import dev.weir.messages.NameChannels;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.WeirException;
import dev.weir.node.failover.overrides.OverrideSet;
import dev.weir.node.failover.overrides.OverrideStore;
import dev.weir.node.failover.overrides.RegionOverride;
import dev.weir.node.foundation.requests.DatabaseShard;
import dev.weir.node.ids.lease.LeaseOutcome;
import dev.weir.node.ids.lease.LeaseRow;
import dev.weir.node.ids.lease.LeaseTable;
import dev.weir.node.store.driver.ConnectErrors;
import dev.weir.node.store.driver.StoreConnection;
import dev.weir.topology.ChannelId;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A node's {@link CqlStore}, which may open after the node has started, so that a node can serve
 * through another region while its database is unreachable. Until it opens, it behaves like a store
 * whose database is down. Thread-safe.
 */
public final class PendingStore implements Store {

  /** No failure is thrown, so one instance serves. */
  private static final WeirException NOT_OPEN = notOpen();

  private record Open(CqlStore store, LeaseTable leases, OverrideStore overrides) {}

  private final StoreConnection configured;
  private final int region;
  private volatile @Nullable Open open;
  private volatile Optional<String> refusal = Optional.empty();

  /** Creates an unopened store. {@code region} is the region's number in message ids. */
  public PendingStore(StoreConnection configured, int region) {
    this.configured = configured;
    this.region = region;
  }

  /** The error of whatever needs the database before the store has opened. */
  public static WeirException notOpen() {
    return new WeirException(
        ErrorCode.UNAVAILABLE, "this node has not reached its database since its start");
  }

  /** Takes a store into use, which the caller closes. Blocks. */
  public void open(CqlStore store) {
    try {
      open = new Open(store, store.leases(region), store.regionOverrides());
    } catch (DriverException e) {
      throw new ConnectErrors(configured).of(e);
    }
  }

  /** Records why a database that answers cannot be used; empty while it is down. */
  public void setRefusal(Optional<String> reason) {
    refusal = reason;
  }

  public Optional<CqlStore> opened() {
    return Optional.ofNullable(open).map(Open::store);
  }

  /** Describes a fault that needs an operator, such as a missing table or a newer schema. */
  public Optional<String> fault() {
    return opened().map(CqlStore::missing).orElse(refusal);
  }

  /**
   * Returns the open store's settings, or else the configured ones. On a node with other regions,
   * both name the same data centre.
   */
  public StoreConnection connection() {
    return opened().map(CqlStore::connection).orElse(configured);
  }

  private <T> CompletionStage<T> ask(Function<Open, CompletionStage<T>> work) {
    Open now = open;
    return now == null ? CompletableFuture.failedFuture(NOT_OPEN) : work.apply(now);
  }

  private <A extends Answer> CompletionStage<A> ask(Request<A> request, Call call) {
    Open now = open;
    return now == null ? CompletableFuture.failedFuture(NOT_OPEN) : request.ask(now.store(), call);
  }

  @Override
  public CompletionStage<Page> history(History request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<Found> get(Get request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<Acknowledged> append(Append request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<Acknowledged> appendAll(AppendAll request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<Acknowledged> appendBatches(AppendBatches request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<ChannelPage> findUsedChannels(FindUsedChannels request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<Acknowledged> edit(Edit request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<Acknowledged> delete(Delete request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<BulkProgress> deleteBulk(DeleteBulk request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<ChannelPage> channels(Channels request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<Acknowledged> nameChannels(NameChannels request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<ChannelNames> channelNames(GetChannelNames request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<ImportDeletions> importInto(ImportInto request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<ChannelPage> importChannels(ImportChannels request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<Acknowledged> importProgress(ImportProgress request, Call call) {
    return ask(request, call);
  }

  @Override
  public CompletionStage<?> probe(Deadline deadline) {
    Open now = open;
    return now == null ? CompletableFuture.failedFuture(NOT_OPEN) : now.store().probe(deadline);
  }

  /** See {@link CqlStore#clock}. */
  public CompletionStage<Instant> clock(Deadline deadline) {
    return ask(now -> now.store().clock(deadline));
  }

  @Override
  public boolean spansRegions() {
    return opened().map(CqlStore::spansRegions).orElse(true);
  }

  @Override
  public long formatRevision() {
    return opened().map(CqlStore::formatRevision).orElse(0L);
  }

  @Override
  public String consistency(ReadLevel level) {
    return opened().map(store -> store.consistency(level)).orElse("");
  }

  @Override
  public long connectedNodes() {
    return opened().map(CqlStore::connectedNodes).orElse(0L);
  }

  @Override
  public DatabaseShard shardOf(ChannelId channel) {
    return opened().map(store -> store.shardOf(channel)).orElse(DatabaseShard.UNKNOWN);
  }

  public LeaseTable leases() {
    return new LeaseTable() {
      @Override
      public CompletionStage<LeaseOutcome> insert(int slot, LeaseRow wanted, Call call) {
        return ask(now -> now.leases().insert(slot, wanted, call));
      }

      @Override
      public CompletionStage<LeaseOutcome> take(
          int slot, LeaseRow last, LeaseRow wanted, Call call) {
        return ask(now -> now.leases().take(slot, last, wanted, call));
      }

      @Override
      public CompletionStage<LeaseOutcome> renew(int slot, LeaseRow wanted, Call call) {
        return ask(now -> now.leases().renew(slot, wanted, call));
      }

      @Override
      public CompletionStage<Map<Integer, LeaseRow>> read(Call call) {
        return ask(now -> now.leases().read(call));
      }
    };
  }

  public OverrideStore regionOverrides() {
    return new OverrideStore() {
      @Override
      public CompletionStage<OverrideSet> read() {
        return ask(now -> now.overrides().read());
      }

      @Override
      public CompletionStage<?> write(RegionOverride override) {
        Open now = open;
        return now == null
            ? CompletableFuture.failedFuture(NOT_OPEN)
            : now.overrides().write(override);
      }
    };
  }
}
