package dev.weir.client.transport;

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
import dev.weir.topology.Region;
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
 * CONNECTING ─────────► GREETING ───────► READY ───────────► DRAINING ────────────► CLOSED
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

    void onTable(RangeTable table);

    /** Host resolution or socket creation failed. */
    void onDialFailed();

    /** The node is stalled. */
    void onSuspected(NodeConnection connection);

    /** A suspect node responded. */
    void onRecovered();

    /** The connection accepts no more requests; sent ones may still be answered. */
    void onDraining(NodeConnection connection, WeirException cause);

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
    DRAINING,
    CLOSED
  }

  private static final long HELLO_ID = 1;

  private static final String WRONG_PORT = "; is this its admin port, or another server?";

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

  /** Whether credentials would leave this host unencrypted. */
  private boolean exposesCredentials;

  NodeConnection(NodeAddress address, RegionSettings settings, EventLoop loop, Listener listener)
      throws IOException {
    this.address = address;
    this.settings = settings;
    this.timers = loop.timers();
    this.listener = listener;
    this.socket = new FramedSocket(loop, this);
    Timing timing = settings.timing();
    this.detector = new FailureDetector(timers, timing.pingInterval(), timing.suspectAfter(), this);
  }

  void connect(InetSocketAddress target) {
    exposesCredentials =
        settings.plaintextCredentials() && !target.getAddress().isLoopbackAddress();
    Duration timeout = settings.timing().attemptTimeout();
    connectTimer = Optional.of(timers.after(timeout.toNanos(), () -> onConnectTimeout(timeout)));
    socket.connect(target);
  }

  private void onConnectTimeout(Duration timeout) {
    long millis = timeout.toMillis();
    String time = millis % 1_000 == 0 ? millis / 1_000 + " s" : millis + " ms";
    abort(
        state == State.CONNECTING
            ? "did not accept within " + time
            : "did not answer HELLO within " + time + WRONG_PORT);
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

  /** Sends a request on a ready connection, or queues it while the node's window is full. */
  void send(PendingRequest request, boolean forwarded) {
    request.attach(this);
    window.add(request, forwarded);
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
    if (state == State.READY && !exposesCredentials && !newest.equals(credentials)) {
      credentials = newest;
      sendControl(--lastControlId, new Query.Authenticate(newest));
    }
  }

  /** Stops accepting requests, and closes after the last response. */
  void retire() {
    if (state == State.READY) {
      startDraining(failure(ErrorCode.CONNECTION_LOST, "was removed from the pool"));
      closeIfDrained();
    } else if (state != State.DRAINING) {
      abort("was removed from the pool");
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
    credentials = settings.currentCredentials();
    if (exposesCredentials && credentials.size() > 0) {
      abort(
          ErrorCode.UNAUTHENTICATED,
          "is beyond loopback, where the client sends an access token only over TLS: turn TLS on,"
              + " or remove the token");
      return;
    }
    sendControl(
        HELLO_ID, new Query.Hello(Codec.VERSION, Codec.VERSION, credentials, settings.name()));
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
  public void onSuspected() {
    listener.onSuspected(this);
  }

  @Override
  public void onRecovered() {
    listener.onRecovered();
  }

  @Override
  public void onDead() {
    abort("did not answer two pings");
  }

  private void sendBacklog() {
    Optional<RequestWindow.Attempt> next = state == State.READY ? window.next() : Optional.empty();
    while (next.isPresent()) {
      next.get().request().markSent(timers.nowNanos());
      socket.write(next.get());
      detector.onSent();
      next = window.next();
    }
  }

  /** Sends a frame that belongs to no request. */
  private void sendControl(long id, Query query) {
    RequestFrame frame = new RequestFrame(id, settings.timing().attemptTimeout(), query);
    Set<Feature> features = query instanceof Query.Hello ? Feature.ALL : Set.of();
    ByteBuffer bytes = Handshake.encode(frame, features);
    socket.write(now -> bytes);
  }

  @Override
  public void onReadComplete(FramedSocket.ReadResult result) {
    if (result.bytes() > 0 && isEstablished()) {
      detector.onReceived(!window.isIdle());
    }
    if (result.ended() && state != State.CLOSED) {
      abort("closed the connection");
    }
  }

  private boolean isEstablished() {
    return state == State.READY || state == State.DRAINING;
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
      Reply error = new Reply.Refused(e.code(), e.getMessage(), Duration.ZERO);
      e.requestId().ifPresent(id -> handleResponse(new ResponseFrame(id, 0, error)));
      return;
    }
    listener.onFrame(this, frame);
    if (state == State.GREETING) {
      completeHandshake(frame.reply());
    } else if (frame.reply() instanceof Reply.Ditto ditto) {
      replies.repeated(frame.id(), ditto).forEach(this::handleResponse);
    } else if (frame.id() != 0) {
      handleResponse(frame);
    } else if (frame.reply() instanceof Reply.Refused refused) {
      handleRefusal(refused);
    } else if (frame.reply() instanceof Reply.Table update) {
      listener.onTable(update.table());
    }
  }

  private void completeHandshake(Reply reply) {
    Optional<Region> expected = settings.region();
    if (reply instanceof Reply.Refused refused) {
      abort(refused.code(), "refused HELLO: " + refused.message());
    } else if (!(reply instanceof Reply.Welcome welcome)) {
      abort(ErrorCode.MALFORMED_FRAME, "answered HELLO with " + reply);
    } else if (welcome.version() != Codec.VERSION) {
      abort(ErrorCode.UNSUPPORTED_VERSION, "chose version " + welcome.version());
    } else if (expected.isPresent() && !expected.get().equals(welcome.region())) {
      abort("is in region %s, not in %s".formatted(welcome.region(), expected.get()));
    } else {
      connectTimer.ifPresent(timers::cancel);
      window.open(welcome.maxInFlight());
      state = State.READY;
      detector.start();
      listener.onWelcome(this, welcome);
    }
  }

  private void handleResponse(ResponseFrame frame) {
    Optional<PendingRequest> sent = window.sent(frame.id());
    if (sent.isEmpty()) {
      // A pong, or a response after its deadline.
      return;
    }
    PendingRequest request = sent.get();
    Reply reply = frame.reply();
    if (!request.isAnsweredBy(reply)) {
      abort(ErrorCode.MALFORMED_FRAME, "sent a response of the wrong type: " + reply);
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
      abort(refused.code(), "refused the connection: " + refused.message());
    }
  }

  private WeirException drainingError(Reply.Refused refused) {
    return failure(ErrorCode.DRAINING, "is draining: " + refused.message());
  }

  private void startDraining(WeirException cause) {
    if (state == State.READY) {
      state = State.DRAINING;
      listener.onDraining(this, cause);
    }
  }

  private void closeIfDrained() {
    if (state == State.DRAINING && window.isIdle()) {
      abort("drained");
    }
  }

  @Override
  public void onError(Exception e) {
    if (e instanceof CodecException invalid) {
      boolean wasWelcomed = state == State.READY || state == State.DRAINING;
      abort(
          invalid.code(),
          "sent an invalid frame: " + invalid.getMessage() + (wasWelcomed ? "" : WRONG_PORT));
    } else {
      String message = e.getMessage();
      abort("failed: " + (message == null ? e.getClass().getSimpleName() : message));
    }
  }

  private void abort(String what) {
    abort(ErrorCode.CONNECTION_LOST, what);
  }

  private void abort(ErrorCode code, String what) {
    if (state != State.CLOSED) {
      close();
      listener.onClosed(this, failure(code, what), window.takeUnanswered(), window.takeUnsent());
    }
  }

  private WeirException failure(ErrorCode code, String what) {
    return new WeirException(code, "node %s %s".formatted(address, what));
  }
}
