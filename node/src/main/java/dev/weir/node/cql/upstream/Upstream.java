package dev.weir.node.cql.upstream;

import com.datastax.oss.protocol.internal.ProtocolConstants.EventType;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.request.Register;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.HopFrames;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.statements.CqlRequest;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.topology.NodeId;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A driver connection's way to the database. The database judges the driver's login on a connection
 * of its own. The driver then joins that login's pool. Runs on the driver connection's event loop.
 */
public final class Upstream {

  private static final Logger log = LoggerFactory.getLogger(Upstream.class);

  /** The driver's side of an upstream. */
  public interface Owner {
    /** Whether the driver has disconnected. Any thread may call. */
    boolean isGone();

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

  private final DatabasePools pools;
  private final Owner owner;
  private final Consumer<Frame> subscriber;
  private final List<Frame> steps = new ArrayList<>();

  /** Null until the login has a connection to keep. */
  private @Nullable LoginPool pool;

  /** The same login's connections to peers; null before the first hop. */
  private @Nullable LoginPool hops;

  /** The connection that brings the driver's events, and the home node at its REGISTER. */
  private @Nullable PooledConnection events;

  private @Nullable Coordinator eventsHome;
  private boolean registering;
  private Optional<Frame> supported = Optional.empty();
  private Optional<PooledConnection> latest = Optional.empty();
  private boolean stranded;
  private boolean rejected;
  private boolean closed;

  public Upstream(DatabasePools pools, EventLoop loop, Owner owner) {
    this.pools = pools;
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
              joined(),
              new UpstreamRequest(
                  frame,
                  request.kind(),
                  request.keyspace(),
                  request.partition(),
                  !request.isOnData(),
                  () -> isAbandoned(request)),
              callback);
    }
  }

  /** Whether the login can be replayed at a peer. */
  public boolean mayHop() {
    return !joined().isSealed();
  }

  /** Lets a peer serve a request. The answer fails as {@code RoutedWork.sendTo} describes. */
  public void hop(
      PeerPools peers,
      NodeId peer,
      CqlRequest request,
      HopFrames.Caller caller,
      CompletableFuture<Frame> answer) {
    // A shared query can outlive its leader's connection, which then must join no pool.
    if (hops == null && !closed) {
      hops = peers.join(joined().login);
    }
    if (hops == null) {
      answer.completeExceptionally(Hop.NOT_RUN);
      return;
    }
    var wrapped =
        new UpstreamRequest(
            HopFrames.wrap(request.frame(), caller),
            request.kind(),
            request.keyspace(),
            Optional.empty(),
            false,
            () -> isAbandoned(request));
    Hop.start(hops, PeerPools.hostId(peer), wrapped, answer);
  }

  /** A write's time counts from its arrival, wherever it has waited since. */
  private boolean isAbandoned(CqlRequest request) {
    return owner.isGone()
        || request.progress().isGone()
        || (request.kind() == RequestKind.WRITE
            && pools.nanos() - request.progress().arrivedNanos()
                > pools.limits().requestTimeout().toNanos());
  }

  /** Sends a read that names its keyspace to the home node. */
  public CompletableFuture<Frame> read(Frame frame) {
    return read(frame, "");
  }

  /** Sends a read or a PREPARE to the home node. */
  public CompletableFuture<Frame> read(Frame frame, String keyspace) {
    var answer = new CompletableFuture<Frame>();
    call(joined(), UpstreamRequest.atHome(frame, RequestKind.READ, keyspace), answer::complete);
    return answer;
  }

  /** Answers OPTIONS, from memory if it can. The answer may have another version. */
  public CompletableFuture<Frame> supported(Frame options) {
    if (pool != null && pool.isEmpty()) {
      // A heartbeat must not hide that the database is gone.
      var _ = read(options);
    }
    var answer = new CompletableFuture<Frame>();
    supported
        .or(pools::supported)
        .ifPresentOrElse(
            answer::complete,
            () -> callAlone(List.of(), options, (_, frame) -> answer.complete(frame)));
    return answer;
  }

  /**
   * A driver holds no connection between STARTUP and its credentials, so a slow one delays no
   * other.
   */
  private void logIn(Frame step, Consumer<Frame> callback) {
    Frame challenge = steps.isEmpty() ? pools.challenges().get(step.version()) : null;
    if (pool != null) {
      call(pool, UpstreamRequest.atHome(step, RequestKind.SESSION, ""), callback);
    } else if (challenge != null) {
      steps.add(step);
      callback.accept(challenge);
    } else {
      callAlone(
          List.copyOf(steps),
          step,
          (alone, answer) -> {
            if (answer.opcode() != Opcode.ERROR) {
              steps.add(step);
              onAccepted(alone, latest.orElseThrow(), answer);
            }
            callback.accept(answer);
          });
    }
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
    alone.remove(connection);
    connection.node.handshakes.remove(connection);
  }

  /**
   * Runs a step of the handshake on a new connection, which closes unless the callback takes it.
   */
  private void callAlone(List<Frame> before, Frame step, BiConsumer<LoginPool, Frame> callback) {
    LoginPool alone = pools.privatePool(new Login(step.version(), before, false));
    call(
        alone,
        new UpstreamRequest(step, RequestKind.SESSION, "", Optional.empty(), true, owner::isGone),
        answer -> {
          callback.accept(alone, answer);
          alone.close();
        });
  }

  private void register(Frame register, Consumer<Frame> callback) {
    registering = true;
    call(
        joined(),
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
    if (before.isRetired() || home == null || !home.equals(eventsHome)) {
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

  private void call(LoginPool through, UpstreamRequest request, Consumer<Frame> callback) {
    var call = new Call(through, request);
    call.start(answer -> {
      latest = call.connection();
      if (call.isStranded() && !stranded) {
        stranded = true;
        rejected = call.rejection().isPresent();
        call.rejection()
            .ifPresent(_ -> log.info("closing a CQL connection: {}", answer.errorText()));
        owner.onNoDatabaseNode(rejected);
      }
      callback.accept(answer);
    });
  }

  private LoginPool joined() {
    return Objects.requireNonNull(pool, "the login comes first");
  }

  /** Whether the driver has disconnected. Any thread may call. */
  public boolean isGone() {
    return owner.isGone();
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
    if (hops != null) {
      hops.pools.leave(hops);
    }
  }
}
