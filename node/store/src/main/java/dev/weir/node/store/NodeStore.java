package dev.weir.node.store;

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
import dev.weir.messages.Delete;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.Edit;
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
import dev.weir.messages.Request;
import dev.weir.messages.WeirException;
import dev.weir.node.store.driver.CqlExecutor;
import dev.weir.node.store.driver.DatabaseTopology;
import dev.weir.node.store.driver.StoreConnection;
import dev.weir.node.store.lease.LeaseOutcome;
import dev.weir.node.store.lease.LeaseRow;
import dev.weir.node.store.lease.LeaseTable;
import dev.weir.node.store.overrides.OverrideSet;
import dev.weir.node.store.overrides.OverrideStore;
import dev.weir.node.store.overrides.RegionOverride;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/**
 * A running node's own access to its database, with the message store ({@link PendingStore}) or
 * without it ({@link ProxyStore}). While no message store is open, a session without a keyspace can
 * tell the CQL endpoint the database's nodes and schema. Thread-safe.
 */
public abstract sealed class NodeStore implements Store, AutoCloseable
    permits PendingStore, ProxyStore {
  private record Session(CqlExecutor executor, DatabaseTopology topology) {}

  private final StoreConnection configured;
  private volatile Optional<Session> withoutKeyspace = Optional.empty();
  private volatile Optional<String> refusal = Optional.empty();

  NodeStore(StoreConnection configured) {
    this.configured = configured;
  }

  /** Whether the node has everything that it needs from the database. */
  public abstract boolean isOpen();

  /** Returns the message store, if it is open. */
  public abstract Optional<CqlStore> opened();

  /** Returns the error of whatever needs the message store, while that is not open. */
  public abstract WeirException whyNoMessages();

  abstract <A extends Answer> CompletionStage<A> ask(Request<A> request, Call call);

  abstract Optional<LeaseTable> leaseTable();

  abstract Optional<OverrideStore> overrideTable();

  /** Takes a session without a keyspace into use, and closes it with this store. Blocks. */
  public void connect(CqlExecutor session, DatabaseTopology topology) {
    withoutKeyspace = Optional.of(new Session(session, topology));
  }

  /** Empty until the node has reached its database. */
  public Optional<DatabaseTopology> topology() {
    return withoutKeyspace.map(Session::topology);
  }

  /**
   * Returns the open session's settings, or else the configured ones. On a node with other regions,
   * both name the same data centre.
   */
  public StoreConnection connection() {
    return topology().map(DatabaseTopology::connection).orElse(configured);
  }

  /** Records why a database that answers cannot be used; empty while it is down. */
  public void setRefusal(Optional<String> reason) {
    refusal = reason;
  }

  /**
   * Describes a fault that keeps the store closed or unusable, such as a missing table or a newer
   * schema.
   */
  public Optional<String> fault() {
    return refusal.filter(_ -> !isOpen());
  }

  @Override
  public void close() {
    Optional<Session> last = withoutKeyspace;
    withoutKeyspace = Optional.empty();
    last.ifPresent(session -> session.executor().close());
  }

  private <P, T> CompletionStage<T> with(Optional<P> part, Function<P, CompletionStage<T>> work) {
    return part.map(work).orElseGet(() -> CompletableFuture.failedFuture(whyNoMessages()));
  }

  public LeaseTable leases() {
    return new LeaseTable() {
      @Override
      public CompletionStage<LeaseOutcome> insert(int slot, LeaseRow wanted, Call call) {
        return with(leaseTable(), table -> table.insert(slot, wanted, call));
      }

      @Override
      public CompletionStage<LeaseOutcome> take(
          int slot, LeaseRow last, LeaseRow wanted, Call call) {
        return with(leaseTable(), table -> table.take(slot, last, wanted, call));
      }

      @Override
      public CompletionStage<LeaseOutcome> renew(int slot, LeaseRow wanted, Call call) {
        return with(leaseTable(), table -> table.renew(slot, wanted, call));
      }

      @Override
      public CompletionStage<Map<Integer, LeaseRow>> read(Call call) {
        return with(leaseTable(), table -> table.read(call));
      }
    };
  }

  public OverrideStore regionOverrides() {
    return new OverrideStore() {
      @Override
      public CompletionStage<OverrideSet> read() {
        return with(overrideTable(), OverrideStore::read);
      }

      @Override
      public CompletionStage<?> write(RegionOverride override) {
        return with(overrideTable(), table -> table.write(override).thenApply(_ -> true));
      }
    };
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
}
