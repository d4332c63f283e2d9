package dev.weir.client;

import dev.weir.client.protocol.Codec;
import dev.weir.client.protocol.CodecException;
import dev.weir.client.protocol.Feature;
import dev.weir.client.protocol.Handshake;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Replies;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Payload;
import dev.weir.messages.WeirException;
import dev.weir.topology.Epoch;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.RangeTable;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/**
 * One connection to a node. Event loop only.
 *
 * <pre>
 *              socket            WELCOME          DRAINING            last answer
 * CONNECTING ─────────► GREETING ───────► READY ───────────► LEAVING ─────────────► CLOSED
 *      └─────────────────────┴──────────────┴── broken ──────────┴────────────────────▲
 * </pre>
 *
 * <p>A READY connection may be suspect: see {@link FailureDetector}.
 */
final class NodeConnection implements FramedSocket.Listener, FailureDetector.Listener {

  /** Receives a connection's events, and takes over the requests that it returns. */
  interface Listener {

    /** The handshake is complete. */
    void onWelcome(NodeConnection connection, Reply.Welcome welcome);

    /** Called for every frame, before it is processed. */
    void onFrame(NodeConnection connection, ResponseFrame frame);

    void onResponse(NodeConnection connection, PendingRequest request, ResponseFrame frame);

    /** The node sent a range table. */
    default void told(RangeTable table) {}

    /** Host resolution or socket creation failed. */
    void onDialFailed();

    /** The node is stalled. */
    void onSuspected(NodeConnection connection, List<PendingRequest> unsent);

    /** A suspect node responded. */
    void onRecovered(NodeConnection connection);

    /** The connection accepts no more requests; sent ones may still be answered. */
    void onDraining(NodeConnection connection, WeirException cause, List<PendingRequest> unsent);

    void onClosed(
        NodeConnection connection,
        WeirException cause,
        List<PendingRequest> unanswered,
        List<PendingRequest> unsent);
  }

  private enum State {
    CONNECTING,
    GREETING,
    READY,
    LEAVING,
    CLOSED
  }

  private static final long HELLO_ID = 1;

  private final NodeAddress address;
  private final RegionSettings settings;
  private final Timers timers;
  private final Listener listener;
  private final FramedSocket socket;
  private final RequestWindow window = new RequestWindow();
  private final FailureDetector detector;
  private final Replies replies = new Replies();
  private State state = State.CONNECTING;
  private Optional<Timers.Timer> connectTimer = Optional.empty();
  private long lastControlId;
  private Payload credentials = Payload.EMPTY;

  NodeConnection(
      NodeAddress address,
      RegionSettings settings,
      EventLoop loop,
      Timers timers,
      Listener listener)
      throws IOException {
    this.address = address;
    this.settings = settings;
    this.timers = timers;
    this.listener = listener;
    this.socket = new FramedSocket(loop, timers, this);
    this.detector =
        new FailureDetector(
            timers,
            settings.connecting().pingInterval(),
            settings.connecting().suspectAfter(),
            this);
  }

  /** Starts to connect. */
  void connect(InetSocketAddress target) {
    Duration timeout = settings.connecting().attemptTimeout();
    connectTimer =
        Optional.of(
            timers.after(
                timeout.toNanos(),
                () ->
                    broken(
                        state == State.CONNECTING
                            ? "did not accept within " + timeout
                            : "did not answer HELLO within " + timeout)));
    socket.connect(target);
  }

  /** Whether the handshake is complete and the node accepts requests. */
  boolean isReady() {
    return state == State.READY;
  }

  /** Whether the node is stalled. */
  boolean isSuspect() {
    return detector.isSuspect();
  }

  boolean isHealthy() {
    return isReady() && !isSuspect();
  }

  NodeAddress address() {
    return address;
  }

  /**
   * Sends a request, or queues it while the node's window is full. The connection must be ready.
   */
  void send(PendingRequest request, boolean forwarded) {
    request.attach(this);
    window.add(new OutgoingRequest(request, forwarded));
    sendBacklog();
  }

  /** Stops waiting for a request. A late response is ignored. */
  void cancel(PendingRequest request) {
    window.remove(request.id());
    sendBacklog();
    closeIfDrained();
  }

  void onDeadlineMissed(PendingRequest request) {
    if (window.isInFlight(request.id())) {
      detector.missedSince(request.sentNanos());
    }
  }

  /** Removes and returns the queued requests. */
  List<PendingRequest> takeUnsent() {
    return window.takeUnsent();
  }

  /** Returns the requests in flight, oldest first. */
  List<PendingRequest> unanswered() {
    return window.unanswered();
  }

  /** Subscribes to range tables that are newer than {@code known}. */
  void followTable(Optional<Epoch> known) {
    sendControl(--lastControlId, new Query.FollowTable(known));
  }

  /** Sends the credentials if they have changed. */
  void refreshCredentials(Payload newest) {
    if (state == State.READY && !newest.equals(credentials)) {
      credentials = newest;
      sendControl(--lastControlId, new Query.Authenticate(newest));
    }
  }

  /** Stops accepting requests, and closes after the last response. */
  void retire() {
    if (state == State.READY) {
      startDraining(failure(ErrorCode.CONNECTION_LOST, "is not needed any more"));
      closeIfDrained();
    } else if (state != State.LEAVING) {
      broken("is not needed any more");
    }
  }

  /** Closes without notifying the listener. The caller must complete the pending requests. */
  void close() {
    if (state != State.CLOSED) {
      state = State.CLOSED;
      connectTimer.ifPresent(timers::cancel);
      detector.stop();
      socket.close();
    }
  }

  @Override
  public void onOpen() {
    state = State.GREETING;
    Query.Hello hello = settings.hello();
    credentials = hello.credentials();
    sendControl(HELLO_ID, hello);
  }

  @Override
  public void readPending() {
    if (isEstablished()) {
      socket.readPending();
    }
  }

  @Override
  public void ping() {
    sendControl(--lastControlId, new Query.Ping());
  }

  @Override
  public void suspect() {
    listener.onSuspected(this, window.takeUnsent());
  }

  @Override
  public void onRecovered() {
    listener.onRecovered(this);
  }

  @Override
  public void onDead() {
    broken("did not answer two pings");
  }

  private void sendBacklog() {
    Optional<OutgoingRequest> next = state == State.READY ? window.next() : Optional.empty();
    while (next.isPresent()) {
      next.get().request().sent(timers.nowNanos());
      socket.write(next.get());
      detector.onSent();
      next = window.next();
    }
  }

  /** Sends a frame that belongs to no request. */
  private void sendControl(long id, Query query) {
    RequestFrame frame = new RequestFrame(id, settings.connecting().attemptTimeout(), query);
    Set<Feature> features = query instanceof Query.Hello ? Feature.ALL : Set.of();
    ByteBuffer bytes = Handshake.encode(frame, features);
    socket.write(now -> bytes);
  }

  @Override
  public void onReadComplete(FrameInput.ReadResult result) {
    if (result.bytes() > 0 && isEstablished()) {
      detector.onReceived(!window.isQuiet());
    }
    if (result.ended() && state != State.CLOSED) {
      broken("closed the connection");
    }
  }

  private boolean isEstablished() {
    return state == State.READY || state == State.LEAVING;
  }

  @Override
  public void onReceived(ByteBuffer bytes) {
    if (state == State.CLOSED) {
      return;
    }
    ResponseFrame frame;
    try {
      frame = replies.read(bytes);
    } catch (CodecException e) {
      if (e.closesConnection() || state == State.GREETING) {
        throw e;
      }
      e.requestId().ifPresent(id -> handleResponse(new ResponseFrame(id, 0, refused(e))));
      return;
    }
    listener.onFrame(this, frame);
    if (state == State.GREETING) {
      welcome(frame.reply());
    } else if (frame.reply() instanceof Reply.Ditto ditto) {
      replies.repeated(frame.id(), ditto).forEach(this::handleResponse);
    } else if (frame.id() != 0) {
      handleResponse(frame);
    } else if (frame.reply() instanceof Reply.Refused refused) {
      handleRefusal(refused);
    } else if (frame.reply() instanceof Reply.Table told) {
      listener.told(told.table());
    }
  }

  private static Reply refused(CodecException e) {
    return new Reply.Refused(e.code(), e.getMessage(), Duration.ZERO);
  }

  private void welcome(Reply reply) {
    if (reply instanceof Reply.Welcome welcome && welcome.version() == Codec.VERSION) {
      settings.objectionTo(welcome.region()).ifPresentOrElse(this::broken, () -> open(welcome));
    } else if (reply instanceof Reply.Welcome welcome) {
      broken(ErrorCode.UNSUPPORTED_VERSION, "chose version " + welcome.version());
    } else if (reply instanceof Reply.Refused refused) {
      broken(refused.code(), "refused HELLO: " + refused.message());
    } else {
      broken(ErrorCode.MALFORMED_FRAME, "answered HELLO with " + reply);
    }
  }

  private void open(Reply.Welcome welcome) {
    connectTimer.ifPresent(timers::cancel);
    window.open(welcome.maxInFlight());
    state = State.READY;
    detector.start();
    listener.onWelcome(this, welcome);
  }

  private void handleResponse(ResponseFrame frame) {
    Optional<PendingRequest> asked = window.sent(frame.id());
    if (asked.isEmpty()) {
      // A pong, or a response after its deadline.
      return;
    }
    PendingRequest request = asked.get();
    Reply reply = frame.reply();
    if (!request.isAnsweredBy(reply)) {
      broken(ErrorCode.MALFORMED_FRAME, "answered a request with what it did not ask: " + reply);
      return;
    }
    window.remove(request.id());
    if (reply instanceof Reply.Refused refused && refused.code() == ErrorCode.DRAINING) {
      startDraining(drainingError(refused));
    }
    listener.onResponse(this, request, frame);
    sendBacklog();
    closeIfDrained();
  }

  /** Handles an error that concerns the whole connection. */
  private void handleRefusal(Reply.Refused refused) {
    if (refused.code() == ErrorCode.DRAINING) {
      startDraining(drainingError(refused));
      closeIfDrained();
    } else {
      broken(refused.code(), "refused the connection: " + refused.message());
    }
  }

  private WeirException drainingError(Reply.Refused refused) {
    return failure(ErrorCode.DRAINING, "drains: " + refused.message());
  }

  private void startDraining(WeirException cause) {
    if (state == State.READY) {
      state = State.LEAVING;
      listener.onDraining(this, cause, window.takeUnsent());
    }
  }

  private void closeIfDrained() {
    if (state == State.LEAVING && window.isQuiet()) {
      broken("drained");
    }
  }

  @Override
  public void onError(Exception e) {
    if (e instanceof CodecException wrong) {
      broken(wrong.code(), "sent what is no frame: " + wrong.getMessage());
    } else {
      String message = e.getMessage();
      broken("failed: " + (message == null ? e.getClass().getSimpleName() : message));
    }
  }

  private void broken(String what) {
    broken(ErrorCode.CONNECTION_LOST, what);
  }

  private void broken(ErrorCode code, String what) {
    if (state != State.CLOSED) {
      close();
      listener.onClosed(this, failure(code, what), window.takeUnanswered(), window.takeUnsent());
    }
  }

  private WeirException failure(ErrorCode code, String what) {
    return new WeirException(code, "node %s %s".formatted(address, what));
  }
}
