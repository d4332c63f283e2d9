package dev.weir.node.store;

import com.datastax.oss.driver.api.core.NoNodeAvailableException;
import com.datastax.oss.driver.api.core.servererrors.QueryValidationException;
import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Request;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.node.store.driver.CqlExecutor;
import dev.weir.node.store.driver.DatabaseTopology;
import dev.weir.node.store.driver.DriverErrors;
import dev.weir.node.store.driver.StoreConnection;
import dev.weir.node.store.lease.LeaseTable;
import dev.weir.node.store.overrides.OverrideStore;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The database access of a node without the message store. It answers health probes, refuses all
 * other message requests, and creates nothing.
 */
public final class ProxyStore extends NodeStore {
  /** The error of every message request at a proxy. */
  public static final WeirException NO_MESSAGES =
      new WeirException(
              ErrorCode.UNKNOWN_OPERATION, "this node is a proxy, and has no message store")
          .withAdvice("Use a node that was started with weir node.");

  private static final WeirException NOT_CONNECTED =
      new WeirException(
          ErrorCode.UNAVAILABLE, "this node has not reached its database since its start");

  private final boolean storesFailover;
  private final Get peerProbe;
  private final Ticker ticker;
  private volatile Optional<FailoverKeyspace> failover = Optional.empty();

  /**
   * Creates a store that is not connected yet.
   *
   * @param storesFailover whether the node needs the {@link FailoverKeyspace}
   * @param peerProbe the read by which other nodes probe this node's database
   */
  public ProxyStore(
      StoreConnection configured, boolean storesFailover, Get peerProbe, Ticker ticker) {
    super(configured);
    this.peerProbe = peerProbe;
    this.storesFailover = storesFailover;
    this.ticker = ticker;
  }

  @Override
  public void connect(CqlExecutor session, DatabaseTopology topology) {
    if (storesFailover) {
      failover = Optional.of(FailoverKeyspace.open(session, topology, ticker));
    }
    super.connect(session, topology);
  }

  @Override
  public boolean isOpen() {
    return topology().isPresent();
  }

  @Override
  public Optional<CqlStore> opened() {
    return Optional.empty();
  }

  @Override
  public WeirException whyNoMessages() {
    return NO_MESSAGES;
  }

  @Override
  <A extends Answer> CompletionStage<A> ask(Request<A> request, Call call) {
    return CompletableFuture.failedFuture(NO_MESSAGES);
  }

  @Override
  public CompletionStage<Found> get(Get request, Call call) {
    return peerProbe.equals(request)
        ? probeWith(call).thenApply(_ -> new Found(Optional.empty()))
        : super.get(request, call);
  }

  @Override
  public CompletionStage<?> probe(Deadline deadline) {
    return probeWith(Call.by(deadline));
  }

  /** A database that refuses Weir's own login or keyspace passes, because it serves the drivers. */
  private CompletionStage<?> probeWith(Call call) {
    DatabaseTopology database = topology().orElse(null);
    if (database == null) {
      return CompletableFuture.failedFuture(NOT_CONNECTED);
    }
    CompletionStage<?> answer =
        failover.isPresent() ? failover.orElseThrow().probe(call) : database.clock(call.deadline());
    return answer
        .thenApply(_ -> true)
        .exceptionallyCompose(failure ->
            isRefusal(DriverErrors.rootOf(failure), database)
                ? CompletableFuture.completedFuture(true)
                : CompletableFuture.failedFuture(failure));
  }

  private static boolean isRefusal(Throwable error, DatabaseTopology database) {
    return error instanceof QueryValidationException
        || (error instanceof NoNodeAvailableException && database.refusal().isPresent());
  }

  @Override
  Optional<LeaseTable> leaseTable() {
    return Optional.empty();
  }

  @Override
  Optional<OverrideStore> overrideTable() {
    return failover.map(FailoverKeyspace::overrides);
  }

  @Override
  public boolean spansRegions() {
    return false;
  }

  @Override
  public String consistency(ReadLevel level) {
    return "";
  }

  @Override
  public long connectedNodes() {
    return topology().map(DatabaseTopology::answeringNodes).orElse(0L);
  }
}
