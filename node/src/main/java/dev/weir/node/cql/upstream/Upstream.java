package dev.weir.node.cql.upstream;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.EventType;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Version;
import com.datastax.oss.protocol.internal.request.Options;
import com.datastax.oss.protocol.internal.request.Register;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.HopFrames;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.statements.CqlRequest;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.requests.DatabaseShard;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A driver connection's way to the database. The database judges the driver's login on a connection
 * of its own. The driver then joins that login's pool. Runs on the driver connection's event loop.
 *
 * <p>If the database does not run a request of the session, another region does: the login, USE,
 * REGISTER, PREPARE and reads of system tables. Each tries the database first, so the session comes
 * home by itself.
 */
public final class Upstream {

  private static final Logger log = LoggerFactory.getLogger(Upstream.class);

  /** The driver's side of an upstream. */
  public interface Owner {
    /** Whether the driver has disconnected. Any thread may call. */
    boolean isGone();

    /** Whether the driver is another Weir node, which finds its own way to another region. */
    boolean isPeer();

    void onDatabaseEvent(Frame event);

    /** Reports that events may have been lost. Later ones arrive again. */
    void onEventGap();

    /**
     * Reports that no database node gives the login a connection.
     *
     * @param rejected whether a database node answered, and refused the login
     */
    void onNoDatabaseNode(boolean rejected);
  }

  /** Takes a call that has ended, and its answer. */
  private interface Ending extends BiConsumer<Call, Frame> {}

  private final DatabasePools pools;
  private final OtherRegions regions;
  private final Owner owner;
  private final Consumer<Frame> subscriber;
  private final List<Frame> steps = new ArrayList<>();

  /** Null until the login has a connection to keep. */
  private @Nullable LoginPool pool;

  /** The same login's connections to other Weir nodes, each from its first use. */
  private final Map<PeerPools, LoginPool> hops = new LinkedHashMap<>();

  /** The connection that brings the driver's events, and the home node at its REGISTER. */
  private @Nullable PooledConnection events;

  private @Nullable Coordinator eventsHome;
  private boolean registering;
  private boolean checking;
  private Optional<Frame> supported = Optional.empty();
  private Optional<PooledConnection> latest = Optional.empty();
  private boolean stranded;
  private boolean rejected;
  private boolean closed;

  public Upstream(DatabasePools pools, OtherRegions regions, EventLoop loop, Owner owner) {
    this.pools = pools;
    this.regions = regions;
    this.owner = owner;
    this.subscriber = event -> EventLoops.runOn(loop, () -> owner.onDatabaseEvent(event));
  }

  /** Sends a request. The callback gets exactly one answer, possibly before this method returns. */
  public void send(CqlRequest request, Consumer<Frame> callback) {
    Frame frame = request.frame();
    switch (frame.opcode()) {
      case Opcode.STARTUP, Opcode.AUTH_RESPONSE -> logIn(frame, callback);
      case Opcode.REGISTER -> register(frame, callback);
      default ->
          call(
              new UpstreamRequest(
                  frame,
                  request.kind(),
                  pools.keyspaceFor(request, request.keyspace()),
                  request.partition(),
                  !request.isOnData(),
                  senderOf(request, () -> false)),
              request.progress()::onLaterAttempt,
              callback);
    }
  }

  /** Whether the login can be replayed at a peer. */
  public boolean mayHop() {
    return !joined().isSealed();
  }

  /** Whether a {@link #hop} would find a connection now. */
  public boolean isReady(
      PeerPools peers, NodeId peer, CqlRequest request, HopFrames.Caller caller) {
    UpstreamRequest wrapped = wrap(request, caller, new CompletableFuture<>());
    return !closed
        && !mustStay(request, caller, wrapped)
        && Hop.findsOwner(joined(peers), PeerPools.hostId(peer), wrapped);
  }

  /** Without its caller, another region's statement could fail over again at the owner. */
  private static boolean mustStay(
      CqlRequest request, HopFrames.Caller caller, UpstreamRequest wrapped) {
    return caller.regional() && wrapped.frame().body().length == request.frame().body().length;
  }

  /** Lets a peer serve a request. The answer fails as {@code RoutedWork.sendTo} describes. */
  public void hop(
      PeerPools peers,
      NodeId peer,
      CqlRequest request,
      HopFrames.Caller caller,
      CompletableFuture<Frame> answer) {
    UpstreamRequest wrapped = wrap(request, caller, answer);
    if (mustStay(request, caller, wrapped)) {
      answer.completeExceptionally(Hop.NOT_RUN);
    } else {
      // This node pays for the statement's retry in another region.
      pools.retries().deposit();
      Hop.toOwner(poolFor(peers, answer), PeerPools.hostId(peer), wrapped, answer);
    }
  }

  /**
   * Lets another region serve a request. The answer fails with NOT_CONNECTED if the request surely
   * has not run, and else with CONNECTION_LOST. A caller that completes the answer itself withdraws
   * a write that is still unsent.
   */
  public void sendTo(
      Region region, CqlRequest request, HopFrames.Caller caller, CompletableFuture<Frame> answer) {
    regions
        .poolsOf(region)
        .filter(_ -> mayHop())
        .ifPresentOrElse(
            way -> Hop.toRegion(poolFor(way, answer), wrap(request, caller, answer), answer),
            () -> answer.completeExceptionally(Hop.NOT_RUN));
  }

  private UpstreamRequest wrap(
      CqlRequest request, HopFrames.Caller caller, CompletableFuture<Frame> answer) {
    return new UpstreamRequest(
        HopFrames.wrap(
            request.frame(), caller, Duration.ofNanos(request.progress().leftNanos(pools.nanos()))),
        request.kind(),
        request.keyspace(),
        request.partition(),
        false,
        senderOf(request, answer::isDone));
  }

  /** A shared query can outlive its leader's connection, and then holds the pool by itself. */
  private LoginPool poolFor(PeerPools way, CompletableFuture<Frame> answer) {
    if (!closed) {
      return joined(way);
    }
    LoginPool held = way.join(joined().login);
    var _ = answer.whenComplete((_, _) -> held.pools.leave(held));
    return held;
  }

  private UpstreamRequest.Sender senderOf(CqlRequest request, BooleanSupplier withdrawn) {
    return new UpstreamRequest.Sender() {
      @Override
      public boolean isGone() {
        return request.progress().isGone() || withdrawn.getAsBoolean();
      }

      /** A write's time counts from its arrival, wherever it has waited since. */
      @Override
      public boolean isOverdue() {
        return request.kind() == RequestKind.WRITE
            && request.progress().leftNanos(pools.nanos()) <= 0;
      }

      @Override
      public boolean mayHedge() {
        return !request.progress().isShardCongested();
      }
    };
  }

  /** Sends a read that names its keyspace to the home node. */
  public CompletableFuture<Frame> read(Frame frame) {
    return read(frame, "");
  }

  /** Sends a read or a PREPARE to the home node. */
  public CompletableFuture<Frame> read(Frame frame, String keyspace) {
    var answer = new CompletableFuture<Frame>();
    call(UpstreamRequest.atHome(frame, RequestKind.READ, keyspace), answer::complete);
    return answer;
  }

  /** Runs a USE without changing the driver's keyspace. */
  public void tryKeyspace(String keyspace, Consumer<Frame> callback) {
    call(UpstreamRequest.use(joined().login.version(), keyspace), callback);
  }

  /** Answers OPTIONS, from memory if it can. The answer may have another version. */
  public CompletableFuture<Frame> supported(Frame options) {
    if (pool != null && pool.isEmpty()) {
      // A heartbeat must not hide that the database is gone.
      checkConnected("");
    }
    var answer = new CompletableFuture<Frame>();
    supported
        .or(pools::supported)
        .ifPresentOrElse(answer::complete, () -> askSupported(options, answer::complete));
    return answer;
  }

  /**
   * A peer's OPTIONS looks like a driver's. With a new connection for each, two regions without
   * databases would call each other without end.
   */
  private void askSupported(Frame options, Consumer<Frame> callback) {
    var shared =
        UpstreamRequest.atHome(
            MessageCodec.encode(Version.V4, Options.INSTANCE), RequestKind.READ, "");
    callAlone(
        pools,
        options,
        (_, _) -> {},
        orElsewhere((way, next) -> start(regions.ownPool(way), shared, next), callback));
  }

  /** Strands the driver unless its login has a connection in some region, or gets one. */
  private void checkConnected(String keyspace) {
    if (!checking
        && !closed
        && standIns().stream().map(hops::get).allMatch(far -> far == null || far.isEmpty())) {
      checking = true;
      var _ =
          read(MessageCodec.encode(joined().login.version(), Options.INSTANCE), keyspace)
              .thenRun(() -> checking = false);
    }
  }

  /**
   * A driver holds no connection between STARTUP and its credentials, so a slow one delays no
   * other.
   */
  private void logIn(Frame step, Consumer<Frame> callback) {
    Frame challenge = steps.isEmpty() ? pools.challenges().get(step.version()) : null;
    if (pool != null) {
      call(UpstreamRequest.atHome(step, RequestKind.SESSION, ""), callback);
    } else if (challenge != null) {
      steps.add(step);
      callback.accept(challenge);
    } else {
      callAlone(
          pools,
          step,
          (alone, answer) -> {
            steps.add(step);
            onAccepted(alone, latest.orElseThrow(), answer);
          },
          isReplayableWith(step)
              ? orElsewhere((way, next) -> logInAt(way, step, next), callback)
              : (call, answer) -> finish(call, answer, callback));
    }
  }

  private boolean isReplayableWith(Frame step) {
    return new Login(step.version(), Stream.concat(steps.stream(), Stream.of(step)).toList(), true)
        .isReplayable();
  }

  /** Another region's database judges the login. The local one does when its pool connects. */
  private void logInAt(PeerPools way, Frame step, Ending ending) {
    callAlone(
        way.started(),
        step,
        (alone, answer) -> {
          PooledConnection connection = latest.orElseThrow();
          steps.add(step);
          supported = connection.supported();
          if (answer.opcode() == Opcode.READY || answer.opcode() == Opcode.AUTH_SUCCESS) {
            pool = pools.join(new Login(answer.version(), List.copyOf(steps), true));
            if (joined(way).adopt(connection)) {
              keep(alone, connection);
            }
          }
        },
        ending);
  }

  private void onAccepted(LoginPool alone, PooledConnection connection, Frame answer) {
    supported = connection.supported();
    if (answer.opcode() == Opcode.AUTHENTICATE) {
      pools.challenges().put(answer.version(), answer);
      return;
    }
    var login = new Login(answer.version(), List.copyOf(steps), true);
    if (answer.opcode() != Opcode.AUTH_CHALLENGE && login.isReplayable()) {
      pool = pools.join(login);
      if (!pool.adopt(connection)) {
        return;
      }
    } else {
      pool = pools.privatePool(login);
      pool.seal(connection);
    }
    keep(alone, connection);
  }

  private static void keep(LoginPool alone, PooledConnection connection) {
    alone.remove(connection);
    connection.node.handshakes.remove(connection);
  }

  /**
   * Runs a step of the handshake on a new connection, which closes unless {@code accepted} takes
   * it.
   */
  private void callAlone(
      DatabasePools target, Frame step, BiConsumer<LoginPool, Frame> accepted, Ending ending) {
    List<Frame> before = step.opcode() == Opcode.OPTIONS ? List.of() : steps;
    LoginPool alone =
        target.privatePool(new Login(step.version(), before, false).over(target.link()));
    start(
        alone,
        new UpstreamRequest(
            Login.marked(step, target.link()),
            RequestKind.SESSION,
            "",
            Optional.empty(),
            true,
            owner::isGone),
        (call, answer) -> {
          if (answer.opcode() != Opcode.ERROR) {
            accepted.accept(alone, answer);
          }
          ending.accept(call, answer);
          alone.close();
        });
  }

  private void register(Frame register, Consumer<Frame> callback) {
    registering = true;
    call(
        UpstreamRequest.atHome(register, RequestKind.SESSION, ""),
        answer -> {
          registering = false;
          if (answer.opcode() == Opcode.READY && !closed) {
            unsubscribe();
            eventsHome = joined().home();
            events = latest.orElseThrow();
            events.subscribers.add(subscriber);
          }
          callback.accept(answer);
        });
  }

  private void unsubscribe() {
    if (events != null) {
      events.subscribers.remove(subscriber);
    }
  }

  /** Keeps the events coming from the home node, where the driver reads the changed schema. */
  public void tick() {
    if (events == null || registering || stranded) {
      return;
    }
    PooledConnection before = events;
    Coordinator home = joined().home();
    boolean misplaced =
        before.link() == Link.REGION
            ? before.isFrozen() || !pools.isCutOff()
            : home == null || !home.equals(eventsHome);
    if (before.isRetired() || misplaced) {
      var again = new Register(List.of(EventType.SCHEMA_CHANGE));
      register(
          MessageCodec.encode(steps.getFirst().version(), again),
          _ -> {
            if (!before.equals(events)) {
              owner.onEventGap();
            }
          });
    }
  }

  private void call(UpstreamRequest request, Consumer<Frame> callback) {
    call(request, _ -> {}, callback);
  }

  /**
   * Statements on data leave the region only through {@link #sendTo}, and schema changes never.
   *
   * @param later gets {@link Call#laterAttemptNanos} before the answer
   */
  private void call(UpstreamRequest request, LongConsumer later, Consumer<Frame> callback) {
    if (request.home() && request.kind().isRepeatable()) {
      start(
          joined(),
          request,
          orElsewhere((way, next) -> start(joined(way), request, next), callback));
      return;
    }
    var call = new Call(joined(), request);
    call.start(answer -> {
      latest = call.connection();
      call.laterAttemptNanos().ifPresent(later);
      if (call.isStranded()
          && call.rejection().isEmpty()
          && mayHop()
          && !regions.standIns().isEmpty()) {
        // A peer hears of the loss, and closes its connection by itself.
        if (!owner.isPeer()) {
          checkConnected(request.keyspace());
        }
        callback.accept(answer);
      } else {
        finish(call, answer, callback);
      }
    });
  }

  private void start(LoginPool through, UpstreamRequest request, Ending ending) {
    var call = new Call(through, request);
    call.start(answer -> {
      latest = call.connection();
      ending.accept(call, answer);
    });
  }

  private List<PeerPools> standIns() {
    return owner.isPeer() || (pool != null && pool.isSealed()) ? List.of() : regions.standIns();
  }

  /** Returns the ending of a local call, which tries the other regions if the call has not run. */
  private Ending orElsewhere(BiConsumer<PeerPools, Ending> remote, Consumer<Frame> callback) {
    return (local, refusal) -> {
      boolean leaves = isNotRun(refusal) && local.rejection().isEmpty();
      tryRegions(
          leaves ? standIns() : List.of(),
          remote,
          callback,
          () -> finish(local, refusal, callback));
    };
  }

  private void tryRegions(
      List<PeerPools> left,
      BiConsumer<PeerPools, Ending> remote,
      Consumer<Frame> callback,
      Runnable otherwise) {
    if (left.isEmpty() || closed) {
      otherwise.run();
      return;
    }
    remote.accept(
        left.getFirst(),
        (call, answer) -> {
          boolean silent = call.connection().isEmpty();
          if (silent || isNotRun(answer)) {
            // One lost connection does not strand a driver that has logged in.
            Runnable last =
                call.isLost() && pool != null ? () -> callback.accept(answer) : otherwise;
            tryRegions(left.subList(1, left.size()), remote, callback, last);
          } else {
            callback.accept(answer);
          }
        });
  }

  private static boolean isNotRun(Frame answer) {
    return answer.errorCode() == ErrorCode.IS_BOOTSTRAPPING;
  }

  private void finish(Call call, Frame answer, Consumer<Frame> callback) {
    if (call.isStranded() && !stranded) {
      stranded = true;
      rejected = call.rejection().isPresent();
      call.rejection().ifPresent(_ -> log.info("closing a CQL connection: {}", answer.errorText()));
      owner.onNoDatabaseNode(rejected);
    }
    callback.accept(answer);
  }

  private LoginPool joined(PeerPools way) {
    return hops.computeIfAbsent(way, _ -> way.join(joined().login));
  }

  private LoginPool joined() {
    return Objects.requireNonNull(pool, "the login comes first");
  }

  /** The shard of the first replica of a request's partition. */
  public DatabaseShard shardOf(CqlRequest request) {
    return request
        .partition()
        .map(pools.coordinators()::firstShardOf)
        .orElse(DatabaseShard.UNKNOWN);
  }

  /** Equal for two drivers exactly if they use one pool. */
  public String loginKey() {
    return joined().key;
  }

  /** The host that gave the latest answer; empty if the endpoint itself gave it. */
  public String latestCoordinator() {
    return latest.map(connection -> connection.node.node().address().getHostString()).orElse("");
  }

  /** Whether {@link Owner#onNoDatabaseNode} has been called. */
  public boolean isStranded() {
    return stranded;
  }

  /** Whether it is stranded because the database refuses the login. */
  public boolean isRejected() {
    return rejected;
  }

  /** Leaves the pool. Call it once, after the driver's last answer. */
  public void close() {
    closed = true;
    unsubscribe();
    if (pool != null) {
      pools.leave(pool);
    }
    hops.values().forEach(far -> far.pools.leave(far));
  }
}
