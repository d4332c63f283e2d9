package dev.weir.node.cql.upstream;

import com.datastax.oss.protocol.internal.ProtocolConstants.ErrorCode;
import com.datastax.oss.protocol.internal.ProtocolConstants.Opcode;
import com.datastax.oss.protocol.internal.ProtocolConstants.ResultKind;
import com.datastax.oss.protocol.internal.request.Options;
import com.datastax.oss.protocol.internal.request.Startup;
import com.datastax.oss.protocol.internal.response.Supported;
import com.datastax.oss.protocol.internal.response.result.SetKeyspace;
import dev.weir.node.cql.protocol.ErrorFrames;
import dev.weir.node.cql.protocol.Frame;
import dev.weir.node.cql.protocol.HopFrames;
import dev.weir.node.cql.protocol.MessageCodec;
import dev.weir.node.cql.protocol.RequestKind;
import dev.weir.node.cql.routing.Sharding;
import dev.weir.node.cql.routing.Tablets;
import dev.weir.node.foundation.eventloops.EventLoops;
import dev.weir.node.foundation.eventloops.PeriodicTask;
import io.netty.channel.EventLoop;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A database connection in a pool. It logs in, and sends each request in that request's keyspace. A
 * change of keyspace waits for all requests in flight, so pools keep connections for each one.
 *
 * <p>Any thread may call the methods that are not private or overridden.
 */
final class PooledConnection implements DatabaseConnection.Listener {

  private static final Logger log = LoggerFactory.getLogger(PooledConnection.class);
  private static final Duration TICK = Duration.ofMillis(250);
  private static final Duration PEER_TICK = Duration.ofMillis(100);

  /** A connection with more streams than this whose senders have given up is replaced. */
  private static final int MAX_ORPHANS = 8_192;

  /** These errors of a handshake say nothing about the database node's health. */
  private static final Set<Integer> REJECTIONS =
      Set.of(
          ErrorCode.AUTH_ERROR,
          ErrorCode.UNAUTHORIZED,
          ErrorCode.INVALID,
          ErrorCode.PROTOCOL_ERROR);

  final Coordinator node;

  /** They get the database's events, on this connection's loop. */
  final Set<Consumer<Frame>> subscribers = ConcurrentHashMap.newKeySet();

  private final DatabasePools pools;
  private final Login login;
  private final EventLoop loop;
  private final Runnable onRejected;
  private final DatabaseConnection socket;
  private final Deque<Exchange> waiting = new ArrayDeque<>();

  private volatile int lane;
  private volatile String keyspace = "";
  private volatile boolean queued = true;
  private volatile boolean ready;
  private volatile boolean retired;
  private volatile boolean idle;
  private volatile boolean cutOff;
  private volatile boolean registered;
  private volatile long usedNanos;
  private volatile Optional<Frame> supported = Optional.empty();
  private volatile Optional<String> rejection = Optional.empty();

  private @Nullable PeriodicTask timer;
  private String failure = "";
  private boolean usesShardPort;
  private boolean offersTablets;
  private boolean loggedIn;

  /** A request that changes the connection's state is in flight. */
  private boolean changing;

  /** That request, if it is a driver's USE, REGISTER or login. */
  private @Nullable Frame change;

  private boolean sending;
  private long sentNanos;

  PooledConnection(
      DatabasePools pools,
      Login login,
      Coordinator node,
      int lane,
      EventLoop loop,
      Runnable onRejected) {
    this.onRejected = onRejected;
    this.pools = pools;
    this.login = login;
    this.node = node;
    this.lane = lane;
    this.loop = loop;
    this.usedNanos = pools.nanos();
    this.socket = new DatabaseConnection(pools, node, loop, login.version(), this);
  }

  Link link() {
    return pools.link();
  }

  /** Its shard on ScyllaDB. On Cassandra it stands for the event loops that use the connection. */
  int lane() {
    return lane;
  }

  String keyspace() {
    return keyspace;
  }

  /** Whether it waits in its node's {@link HandshakeQueue}. */
  boolean isQueued() {
    return queued;
  }

  /** Whether its handshake has succeeded, even if it has closed since. */
  boolean isReady() {
    return ready;
  }

  /** Whether it is closed, or closes after its last answer. */
  boolean isRetired() {
    return retired;
  }

  /** Whether its node ignores a heartbeat on it, or is a peer that reaches no database node. */
  boolean isFrozen() {
    return cutOff || socket.isFrozen();
  }

  /**
   * After a REGISTER, ScyllaDB keeps a connection in the drivers' service level, whatever its
   * login.
   */
  boolean hasRegistered() {
    return registered;
  }

  /** 0 while it has requests or subscribers. */
  long idleNanos() {
    return idle && subscribers.isEmpty() ? pools.nanos() - usedNanos : 0;
  }

  Optional<Frame> supported() {
    return supported;
  }

  /** What the database has said against the login. */
  Optional<String> rejection() {
    return rejection;
  }

  void send(Exchange exchange) {
    EventLoops.runOn(
        loop,
        () -> {
          if (socket.isClosed()) {
            exchange.endUnsent(failure);
          } else {
            idle = false;
            waiting.add(exchange);
            onRoom();
          }
        });
  }

  void withdrawAtPeer(Exchange sent) {
    EventLoops.runOn(loop, () -> socket.withdrawAtPeer(sent));
  }

  void retire() {
    retired = true;
    pools.forget(this);
  }

  void close(String reason) {
    retire();
    EventLoops.runOn(loop, () -> socket.close(reason));
  }

  void connectSoon() {
    queued = false;
    if (!loop.isShuttingDown()) {
      loop.execute(this::connect);
    }
  }

  private void connect() {
    if (socket.isClosed()) {
      node.handshakes.remove(this);
      return;
    }
    sentNanos = pools.nanos();
    Duration tick = pools.leadToPeers() ? PEER_TICK : TICK;
    timer = PeriodicTask.schedule(loop, tick, tick, this::tick);
    socket.onConnecting();
    pools
        .connector()
        .connect(
            node,
            lane,
            loop,
            socket,
            shardPort -> {
              usesShardPort = shardPort;
              socket.ask(MessageCodec.encode(login.version(), Options.INSTANCE), this::onSupported);
            });
  }

  private void onSupported(Frame answer) {
    if (answer.opcode() != Opcode.SUPPORTED) {
      failHandshake(answer);
      return;
    }
    supported = Optional.of(answer);
    Map<String, List<String>> options = MessageCodec.decode(answer, Supported.class).options;
    if (pools.link() == Link.PEER && !options.containsKey(HopFrames.OPTION)) {
      socket.close("it serves no hop, because it is older or its cql.protect is not on");
      return;
    }
    String datacenter = node.node().datacenter();
    if (pools.link() == Link.REGION
        && !options.getOrDefault(HopFrames.REGION_OPTION, List.of()).contains(datacenter)) {
      socket.close("it is older, or serves another data centre than " + datacenter);
      return;
    }
    pools.onSupported(options.keySet());
    // Version 3 has no custom payload, in which a tablet arrives.
    offersTablets = options.containsKey(Tablets.OPTION) && login.version() > Frame.LOWEST_VERSION;
    // A peer's one shard is meant for drivers.
    Optional<Sharding> sharding = pools.leadToPeers() ? Optional.empty() : Sharding.of(options);
    node.setSharding(sharding);
    int actual = sharding.map(Sharding::shard).orElse(lane);
    if (usesShardPort && actual != lane) {
      pools.connector().avoidShardPort(node, "it gives the wrong shard, as behind NAT");
    }
    lane = actual;
    replay(0);
  }

  /** A node may ask for no credentials while the database turns them on or off. */
  private void replay(int step) {
    if (login.complete() ? loggedIn : step == login.steps().size() && !loggedIn) {
      ready = true;
      node.connections.incrementAndGet();
      if (login.complete()) {
        node.handshakes.remove(this);
      }
    } else if (step == login.steps().size()) {
      reject("it asks for another kind of login");
    } else {
      socket.ask(
          withTablets(login.steps().get(step)),
          answer -> {
            if (answer.opcode() == Opcode.ERROR) {
              failHandshake(answer);
            } else {
              replay(step + 1);
            }
          });
    }
  }

  private void failHandshake(Frame answer) {
    if (REJECTIONS.contains(answer.errorCode())) {
      reject(answer.errorText());
    } else {
      socket.close("the handshake failed: " + answer.errorText());
    }
  }

  private void reject(String reason) {
    if (pools.leadToPeers()) {
      log.info("{} rejects the login of a hop: {}", node, reason);
    }
    rejection = Optional.of(reason);
    onRejected.run();
    close(reason);
  }

  private Frame withTablets(Frame request) {
    if (request.opcode() != Opcode.STARTUP || !offersTablets) {
      return request;
    }
    Map<String, String> options = request.message().readStringMap();
    options.put(Tablets.OPTION, "");
    return MessageCodec.encode(request.version(), new Startup(options));
  }

  @Override
  public void onRoom() {
    if (sending) {
      return;
    }
    sending = true;
    changing &= socket.inFlight() > 0;
    change = changing ? change : null;
    try {
      boolean moved = ready;
      while (moved && !waiting.isEmpty() && socket.hasRoom()) {
        moved = sendFirst();
      }
    } finally {
      sending = false;
    }
  }

  /** Returns false if the first request has to wait. */
  private boolean sendFirst() {
    UpstreamRequest request = waiting.element().unsent();
    if (request == null || !request.mayBeSent()) {
      waiting.remove().endUnsent(Call.NOT_TAKEN);
      return true;
    }
    boolean exclusive = request.kind().isExclusive();
    boolean elsewhere =
        !request.keyspace().equals(keyspace) && request.kind() != RequestKind.SESSION;
    boolean switches = elsewhere && !request.keyspace().isEmpty();
    if ((changing || exclusive || switches)
        && socket.inFlight() > 0
        && !(changing && repeatsChange(request))) {
      return false;
    }
    changing = exclusive || switches;
    change = request.kind() == RequestKind.SESSION ? request.frame() : null;
    sentNanos = pools.nanos();
    if (switches) {
      use(request.keyspace());
    } else if (elsewhere && !exclusive && !request.isQualified()) {
      // No statement takes a connection out of its keyspace.
      waiting
          .remove()
          .answer(
              ErrorFrames.invalid(
                  request.frame(),
                  "this login can open no database connection without a keyspace: run USE, or"
                      + " log in again"));
    } else if (change != null) {
      waiting.removeIf(this::tryWriteChange);
    } else {
      write(waiting.remove(), request);
    }
    return true;
  }

  /** Identical requests leave the same state in any order, so a crowd's USEs run together. */
  private boolean repeatsChange(UpstreamRequest request) {
    Frame frame = request.frame();
    return change != null
        && change.opcode() == frame.opcode()
        && change.flags() == frame.flags()
        && Arrays.equals(change.body(), frame.body());
  }

  private boolean tryWriteChange(Exchange exchange) {
    UpstreamRequest request = exchange.unsent();
    if (request == null || !repeatsChange(request) || !socket.hasRoom()) {
      return false;
    }
    write(exchange, request);
    return true;
  }

  private void write(Exchange exchange, UpstreamRequest request) {
    if (request.mayBeSent() && exchange.claim()) {
      Frame frame = withTablets(request.frame());
      if (frame.opcode() == Opcode.REGISTER) {
        registered = true;
      }
      socket.send(pools.leadToPeers() ? frame : frame.withoutTrace(), exchange);
    }
  }

  private void use(String wanted) {
    socket.ask(
        UpstreamRequest.use(login.version(), wanted).frame(),
        answer -> {
          changing = false;
          if (!wanted.equals(keyspace)) {
            onMissingKeyspace(wanted, answer);
          }
        });
  }

  /** A driver whose keyspace is dropped can still create it again, and use other keyspaces. */
  private void onMissingKeyspace(String wanted, Frame error) {
    Exchange first = waiting.peek();
    UpstreamRequest request = first == null ? null : first.unsent();
    if (request == null || !request.keyspace().equals(wanted)) {
      return;
    }
    if (error.opcode() != Opcode.ERROR) {
      socket.close("it has chosen another keyspace than " + wanted);
    } else if (error.errorCode() == ErrorCode.INVALID
        && (request.isQualified() || (keyspace.isEmpty() && request.isAdministrative()))) {
      write(waiting.remove(), request);
    } else {
      waiting.remove().answer(error);
    }
  }

  @Override
  public void onFrame(Frame frame) {
    if (frame.opcode() == Opcode.EVENT && pools.leadToPeers() && HopFrames.isCutOff(frame)) {
      // The next connection's login succeeds once the peer reaches the database.
      cutOff = true;
      retire();
    } else if (frame.opcode() == Opcode.EVENT) {
      subscribers.forEach(subscriber -> subscriber.accept(frame));
    } else if (frame.resultKind() == ResultKind.SET_KEYSPACE) {
      keyspace = MessageCodec.decode(frame, SetKeyspace.class).keyspace;
    } else if (frame.opcode() == Opcode.READY || frame.opcode() == Opcode.AUTH_SUCCESS) {
      loggedIn = true;
    }
  }

  private void tick() {
    waiting.removeIf(Exchange::isDropped);
    onRoom();
    long orphans = socket.orphans();
    usedNanos = sentNanos;
    idle = ready && waiting.isEmpty() && socket.inFlight() == orphans;
    boolean stuck = !ready || (!waiting.isEmpty() && (changing || socket.inFlight() == orphans));
    if (retired && idle) {
      socket.close("it is not needed");
      return;
    }
    socket.tick(
        loggedIn, stuck && pools.nanos() - sentNanos > pools.limits().requestTimeout().toNanos());
    if (orphans > MAX_ORPHANS
        || socket.refusesHeartbeats()
        || !pools.coordinators().contains(node)) {
      retire();
    }
  }

  @Override
  public void onClosed(String reason) {
    failure = node + ": " + reason;
    if (!retired && ready) {
      log.info("lost a CQL connection to {}", failure);
      pools.counts().onLostConnection().run();
    } else if (!retired && usesShardPort && supported.isEmpty()) {
      pools.connector().avoidShardPort(node, reason);
    } else if (!retired && node.connections.get() == 0) {
      node.onUnreachable(reason);
    }
    if (ready) {
      node.connections.decrementAndGet();
    }
    if (!retired) {
      pools.coordinators().refresh();
    }
    retire();
    node.handshakes.remove(this);
    if (timer != null) {
      timer.close();
    }
    while (!waiting.isEmpty()) {
      waiting.remove().endUnsent(failure);
    }
  }
}
