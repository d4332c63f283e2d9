package dev.weir.client;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.Answer;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.HybridClock;
import dev.weir.messages.LeaseKeeper;
import dev.weir.messages.MessageId;
import dev.weir.messages.MessageNamer;
import dev.weir.messages.Receipt;
import dev.weir.messages.Request;
import dev.weir.messages.Room;
import dev.weir.messages.Served;
import dev.weir.messages.Ticker;
import dev.weir.messages.WeirException;
import dev.weir.messages.WorkerGrant;
import dev.weir.messages.WorkerLease;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * A client of one region's nodes, and of other regions while its own cannot be reached. Make one
 * for each process, share it among its threads, and close it at the end.
 *
 * <pre>{@code
 * try (WeirClient weir = WeirClient.connect(ClientConfig.of("localhost:7400"))) {
 *   Channel channel = weir.channel(42);
 *   MessageId id = channel.append(1001, "hello");
 *   Page page = channel.latest(50);
 *   channel.edit(id, "hello, world");
 * }
 * }</pre>
 *
 * <p>Each request goes straight to the node that owns its channel, once a node has told who owns
 * what; requests are pipelined over one connection to each node; one daemon thread reads the
 * answers, and a request is written by the thread that makes it, or together with others. If a
 * connection breaks, or its node falls silent, requests under way are sent again, to another node
 * if there is one: each has the effect of one, because it names its message and its time. Every
 * request ends by its deadline.
 *
 * <p>A client that was told of other regions keeps a connection to each. While no node of its home
 * can be reached it asks the next one, at once; it comes home by itself, in steps, once home has
 * been back for a while. {@link #regions()} tells where it is. Errors that nodes answer never make
 * it leave: where a region's database fails, its nodes ask another region's themselves.
 *
 * <p>A client reads its own writes and never reads backwards, whichever node of the region answers:
 * its {@link #channel channels} belong to a {@link Session} of its own, which says what is
 * promised. A process that serves many people does well to make a {@link #session()} for each of
 * them, so that each waits for what he has seen alone, and can carry it to another process or
 * region. Requests that are passed to the client itself belong to no session.
 *
 * <p>Stages are completed on {@link ClientConfig#callbacks}, so what is attached to them may block
 * without holding up other requests.
 */
public final class WeirClient implements Room, AutoCloseable {

  /** For a worker's number, which no caller waits for, however hurried the requests are. */
  private static final Duration LEASE_PATIENCE = Duration.ofSeconds(10);

  /** This client among all that lease numbers. */
  private final UUID holder;

  private final ClientConfig config;
  private final Ticker ticker;
  private final HybridClock clock;
  private final SeenClock seen;
  private final MessageNamer namer;
  private final MessageNames names;
  private final Engine engine;
  private final LateMessages late;
  private final Session own;

  /** A client that begins to connect. */
  private WeirClient(ClientConfig config, Ground ground) {
    RandomGenerator random = ground.random();
    this.holder = new UUID(random.nextLong(), random.nextLong());
    this.config = config;
    this.ticker = ground.ticker();
    CorrectedWall wall = new CorrectedWall(ground.wall(), ticker);
    this.clock = new HybridClock(wall);
    this.seen = new SeenClock(clock, wall, ticker);
    this.namer = new MessageNamer(clock, ticker);
    Ground secured = config.security().tls().map(ground::withTls).orElse(ground);
    this.engine = new Engine(Setup.of(config), secured, (node, frame) -> seen.observe(frame));
    this.late = new LateMessages(engine::submit, engine::submitAside, ticker, wall::nodesMillis);
    LeaseKeeper keeper = new LeaseKeeper(holder, namer, this::lease, engine::after, ticker, random);
    this.names =
        new MessageNames(namer, seen, engine::submit, () -> engine.execute(() -> begin(keeper)));
    this.own = session(Sightings.NONE);
  }

  /**
   * Connects; blocks until a node of the home region has answered HELLO, or one of another region
   * if all contacts of home fail or keep silent for a second; for {@link
   * ClientConfig.Connecting#timeout} at most.
   *
   * @throws WeirException NOT_CONNECTED if no contact could be reached, with the last one's reason;
   *     UNSUPPORTED_VERSION or UNAUTHENTICATED, at once, if a contact refused so
   */
  public static WeirClient connect(ClientConfig config) {
    WeirClient client = on(config, MachineGround.unique());
    client.awaitFirstWelcome();
    return client;
  }

  /**
   * A client on somebody else's time, chance and sockets, that begins to connect. Does not block:
   * requests wait for the first node to answer, until their deadline.
   *
   * <p>On a ground of one thread only what returns a stage can be asked, and {@link
   * ClientConfig#callbacks} should be {@code Runnable::run}, or an executor of that ground.
   */
  public static WeirClient on(ClientConfig config, Ground ground) {
    return new WeirClient(config, ground);
  }

  /**
   * Asks a node anything about messages, in no session: {@link Session#pass} does it in one. Never
   * blocks or throws; the stage fails with a {@link WeirException}, by the call's deadline at the
   * latest.
   */
  @Override
  public <A extends Answer> CompletionStage<Served<A>> pass(Request<A> request, Call call) {
    return pass(request, call, receipt -> {});
  }

  /** A call with the configured timeout, from now. */
  public Call call() {
    return Call.by(Deadline.in(config.timeout(), ticker));
  }

  /** A session that has seen nothing yet. */
  public Session session() {
    return session(Sightings.NONE);
  }

  /**
   * A session that goes on from where another one was, perhaps of another process or region.
   *
   * @param token of {@link Session#token}
   * @throws WeirException INVALID_ARGUMENT if it is something else
   */
  public Session session(String token) {
    SessionString carried = SessionString.parse(token);
    seen.goOnFrom(carried.clockMicros());
    // The earlier of two clocks: one that is ahead would have the session forget too early.
    long nowMicros = Math.min(clock.wallMicros(), seen.seenMicros());
    return session(Sightings.of(carried, nowMicros, ticker.nanos()));
  }

  /** The operations of one channel, in the session that all channels of the client itself share. */
  public Channel channel(ChannelId id) {
    return own.channel(id);
  }

  /** As {@link #channel(ChannelId)}. */
  public Channel channel(long id) {
    return channel(new ChannelId(id));
  }

  /**
   * A name for a new message, which sorts after everything that the client has read. Whoever names
   * a message before appending it may ask again under the same name after any failure. Given by the
   * client itself while it has the lease of a worker's number, which it asks for after a few
   * messages, else by a node, within the configured timeout.
   */
  public CompletionStage<MessageId> nameMessage() {
    return nameMessage(call());
  }

  /**
   * A time for an edit or a deletion: microseconds since 1970, later than every time given before
   * or shown by any answer.
   */
  public long nextMicros() {
    return clock.nextMicros();
  }

  /** Half of the configured timeout, from now. */
  Deadline halfway() {
    return Deadline.in(config.timeout().dividedBy(2), ticker);
  }

  /** What the client dates things with. */
  HybridClock clock() {
    return clock;
  }

  /**
   * What the client makes of its regions at this moment, the home first, then the others in the
   * order of failover; up to a second old. Does not block.
   */
  public List<RegionState> regions() {
    return engine.regions();
  }

  /**
   * Fails what is under way with CLIENT_CLOSED, closes every connection and waits for the client's
   * thread to end. A second call does nothing. The client tells a node that its worker's number is
   * free, and does not wait for the answer.
   */
  @Override
  public void close() {
    namer.retire().ifPresent(this::giveBack);
    engine.close();
  }

  /** As {@link #pass(Request, Call)}, with somebody who gets the receipt before the answer. */
  <A extends Answer> CompletionStage<Served<A>> pass(
      Request<A> request, Call call, Consumer<Receipt> receipts) {
    return mapped(
        submit(request, call, config.callbacks(), receipts),
        reply -> {
          Served<A> served = servedOf(request, reply);
          receipts.accept(served.receipt());
          return served;
        });
  }

  /** Asks and blocks until the answer, whose receipt is told last. */
  <A extends Answer> A ask(Request<A> request, Call call, Consumer<Receipt> receipts) {
    Served<A> served = servedOf(request, await(submit(request, call, Runnable::run, receipts)));
    receipts.accept(served.receipt());
    return served.answer();
  }

  /** Names a message and blocks until it has the name. */
  MessageId name(Call call) {
    return names.own().orElseGet(() -> await(names.ofNode(call.deadline(), Runnable::run)));
  }

  CompletionStage<MessageId> nameMessage(Call call) {
    return names
        .own()
        .map(CompletableFuture::completedStage)
        .orElseGet(() -> names.ofNode(call.deadline(), config.callbacks()));
  }

  /** The number that messages are named with; none while nodes name them. */
  Optional<WorkerLease> lease() {
    return namer.lease();
  }

  /** Requests under way. */
  int inFlight() {
    return engine.inFlight();
  }

  void awaitFirstWelcome() {
    Duration patience = config.connecting().timeout();
    try {
      engine.firstWelcome().get(patience.toNanos(), TimeUnit.NANOSECONDS);
    } catch (TimeoutException e) {
      close();
      throw engine.notConnected();
    } catch (ExecutionException e) {
      close();
      throw failureOf(e);
    } catch (InterruptedException e) {
      close();
      Thread.currentThread().interrupt();
      throw new WeirException(ErrorCode.NOT_CONNECTED, "interrupted while connecting", e);
    }
  }

  private CompletableFuture<Reply> submit(
      Request<?> request, Call call, Executor callbacks, Consumer<Receipt> receipts) {
    return request instanceof History history
        ? late.ask(history, call, callbacks, receipts)
        : engine.submit(Query.Ask.of(request, call), call.deadline(), callbacks);
  }

  /** Asks any node for a lease. Takes nothing from the limit of requests, which is its user's. */
  private CompletionStage<WorkerGrant> lease(UUID holder, OptionalInt kept) {
    Query.AboutWorker query = new Query.LeaseWorker(holder, kept);
    Deadline deadline = Deadline.in(LEASE_PATIENCE, ticker);
    return mapped(engine.submitAside(query, deadline, Runnable::run), RegionLink::grantOf)
        .thenApply(seen::near);
  }

  private void giveBack(WorkerLease rest) {
    Deadline deadline = Deadline.in(LEASE_PATIENCE, ticker);
    CompletableFuture<Reply> unused =
        engine.submitAside(new Query.ReturnWorker(holder, rest), deadline, Runnable::run);
  }

  private Session session(Sightings seen) {
    return new Session(this, new SeenTokens(ticker, seen, SeenTokens.MAX_CHANNELS));
  }

  private static void begin(LeaseKeeper keeper) {
    CompletableFuture<WorkerLease> unused = keeper.start();
  }

  private <T> T await(CompletableFuture<T> outcome) {
    if (engine.mustNotWait()) {
      throw new IllegalStateException(
          "a blocking call from within the client would wait for itself: give the client a"
              + " callbacks executor with threads of its own");
    }
    try {
      return outcome.get();
    } catch (ExecutionException e) {
      throw failureOf(e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new WeirException(
          ErrorCode.DEADLINE_EXCEEDED, "interrupted while waiting; a write may have been kept", e);
    }
  }

  private static WeirException failureOf(ExecutionException e) {
    return e.getCause() instanceof WeirException failure
        ? failure
        : new WeirException(ErrorCode.INTERNAL, String.valueOf(e.getMessage()), e);
  }

  /** The outcome's answer; a failure stays as it is, in no wrapper. */
  static <A> CompletionStage<A> mapped(
      CompletableFuture<Reply> outcome, Function<Reply, A> answerOf) {
    CompletableFuture<A> answer = new CompletableFuture<>();
    CompletableFuture<Reply> unused =
        outcome.whenComplete((reply, failure) -> {
          if (failure == null) {
            answer.complete(answerOf.apply(reply));
          } else {
            answer.completeExceptionally(failure);
          }
        });
    return answer;
  }

  static <A extends Answer> Served<A> servedOf(Request<A> request, Reply reply) {
    Reply.Answered answered = (Reply.Answered) reply;
    return Served.of(request.answerType().cast(answered.answer()), answered.receipt());
  }
}
