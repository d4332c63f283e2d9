package dev.weir.client;

import dev.weir.client.protocol.Codec;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;

/**
 * One request on its way: encoded once, sent as often as connections break or fall silent under it,
 * answered once. Made by the asking thread, afterwards touched within turns only, but for its
 * {@link #outcome}.
 */
final class Errand {

  private final long id;
  private final Query query;
  private final Deadline deadline;
  private final Optional<NodeId> only;
  private final int size;
  private final Executor callbacks;
  private final Executor spare;
  private final CompletableFuture<Reply> outcome = new CompletableFuture<>();
  private ByteBuffer frame;
  private List<Connection> carriers = List.of();
  private List<NodeAddress> failedAt = List.of();
  private int tries;
  private long sentNanos;
  private boolean done;
  private boolean released;
  private boolean limited;
  private boolean failedBefore;
  private boolean mayBeKept;
  private Runnable completion = () -> {};

  /**
   * Encodes a request, with nothing left of its deadline until it is sent.
   *
   * @param only the one node that it is for; empty if any may get it
   * @param callbacks where the outcome is completed
   * @param spare where it is if they refuse
   * @throws WeirException INVALID_ARGUMENT or FRAME_TOO_LARGE
   */
  Errand(
      long id,
      Query query,
      Deadline deadline,
      Optional<NodeId> only,
      Executor callbacks,
      Executor spare) {
    this.id = id;
    this.query = query;
    this.deadline = deadline;
    this.only = only;
    this.callbacks = callbacks;
    this.spare = spare;
    RequestFrame whole = new RequestFrame(id, Duration.ZERO, query);
    size = Codec.sizeOf(whole);
    frame = ByteBuffer.allocate(size);
    Codec.encode(whole, frame);
    frame.flip();
  }

  long id() {
    return id;
  }

  Query query() {
    return query;
  }

  Deadline deadline() {
    return deadline;
  }

  /** The one node that it is for; empty if any may get it. */
  Optional<NodeId> only() {
    return only;
  }

  /** The channel whose owner is to be asked; empty if any node does as well. */
  Optional<ChannelId> routingKey() {
    return query instanceof Query.Ask ask ? ask.request().routingKey() : Optional.empty();
  }

  /** Whether the caller wants it served where it arrives, wherever that is. */
  boolean isForwarded() {
    return query instanceof Query.Ask ask && ask.forwarded();
  }

  /** Whether it may go to any of the nodes that a hot channel is spread over. */
  boolean isSpreadable() {
    return query instanceof Query.Ask ask
        && !ask.forwarded()
        && ask.level() != ReadLevel.STRONG
        && (ask.request() instanceof History || ask.request() instanceof Get);
  }

  /** Whether it may leave something behind. */
  boolean isWrite() {
    return query instanceof Query.Ask ask && ask.request().isWrite();
  }

  /** Whether a reply is of a kind that it asks for. */
  boolean isAnsweredBy(Reply reply) {
    if (reply instanceof Reply.Answered answered) {
      return query instanceof Query.Ask ask
          && ask.request().answerType().isInstance(answered.answer());
    }
    return reply instanceof Reply.Refused
        || (reply instanceof Reply.Named && query instanceof Query.NameMessage)
        || (reply instanceof Reply.Pong && query instanceof Query.ReturnWorker)
        || (reply instanceof Reply.Leased
            && (query instanceof Query.LeaseWorker || query instanceof Query.LeaseForNode));
  }

  /** Bytes of the frame. */
  int size() {
    return size;
  }

  /** Completed once, with whatever the node replied, or a {@link WeirException}. */
  CompletableFuture<Reply> outcome() {
    return outcome;
  }

  /** How often it was sent. */
  int tries() {
    return tries;
  }

  /** When it was sent last, on the ticker. */
  long sentNanos() {
    return sentNanos;
  }

  /**
   * The connections that have it: none while it waits for one, more than one if the first fell
   * silent.
   */
  List<Connection> carriers() {
    return carriers;
  }

  /** Whether no node that has it has given a sign of life of late. */
  boolean hasOnlySilentCarriers() {
    return carriers.stream().allMatch(Connection::isSuspect);
  }

  void takenBy(Connection connection) {
    carriers = Stream.concat(carriers.stream(), Stream.of(connection)).toList();
  }

  void sent(long nowNanos) {
    sentNanos = nowNanos;
    tries++;
  }

  /** A connection is of no more use to it. */
  void putDownBy(Connection connection) {
    carriers = carriers.stream().filter(other -> other != connection).toList();
  }

  /** Every connection is given up at once. The request may have been served there. */
  void putDown() {
    mayBeKept |= tries > 0;
    carriers = List.of();
  }

  /** The client failed at it; returns whether that happened before. */
  boolean failsAgain() {
    boolean again = failedBefore;
    failedBefore = true;
    return again;
  }

  /** It counts for the limit of requests. Before it is on its way. */
  void limit() {
    limited = true;
  }

  boolean isLimited() {
    return limited;
  }

  /** Whether it counts as under way until now; from now on it does not. */
  boolean release() {
    boolean first = !released;
    released = true;
    return first;
  }

  /** The node there would not or could not answer it: others come first from now on. */
  void failedAt(NodeAddress address) {
    if (!failedAt.contains(address)) {
      failedAt = Stream.concat(failedAt.stream(), Stream.of(address)).toList();
    }
  }

  /** A node had the request and may have served it. */
  void leftUnanswered() {
    mayBeKept = true;
  }

  /** Whether a node has or had it that did not say what became of it. */
  boolean mayBeKept() {
    return mayBeKept || !carriers.isEmpty();
  }

  boolean hasFailedAt(NodeAddress address) {
    return failedAt.contains(address);
  }

  /** Whether a node refused to name a message because it lacks a worker's number. */
  boolean isUnnamed(Reply.Refused refused) {
    return query instanceof Query.NameMessage && refused.code() == ErrorCode.UNAVAILABLE;
  }

  /**
   * Why its deadline passed.
   *
   * @param anyReady whether a node takes requests
   * @param lost says that no node can be reached
   */
  WeirException late(boolean anyReady, WeirException lost) {
    if (tries == 0 && !anyReady) {
      return lost;
    }
    String why = "after it was sent, " + lost.getMessage();
    if (tries > 0 && !carriers.isEmpty()) {
      why = "node %s did not answer in time".formatted(carriers.get(0).address());
    } else if (anyReady) {
      why = "all that a node takes at once was under way until the deadline";
    }
    return new WeirException(ErrorCode.DEADLINE_EXCEEDED, why);
  }

  /** The bytes to send now. */
  ByteBuffer frame(long nowNanos, boolean forwarded) {
    if (done) {
      return FrameOutput.Outgoing.NOTHING;
    }
    // Another connection may be in the middle of the shared bytes, with another flag.
    ByteBuffer bytes =
        carriers.size() > 1 ? ByteBuffer.allocate(size).put(frame.duplicate()).flip() : frame;
    Codec.restamp(bytes, Duration.ofNanos(deadline.leftNanos(() -> nowNanos)), forwarded);
    return bytes.duplicate();
  }

  void succeed(Reply reply) {
    finish(() -> outcome.complete(reply));
  }

  void fail(WeirException failure) {
    finish(() -> outcome.completeExceptionally(failure));
  }

  private void finish(Runnable completion) {
    this.completion = completion;
    done = true;
    frame = FrameOutput.Outgoing.NOTHING;
    tell();
  }

  /** Whether it has an outcome, which was told unless a failure of the turn came between. */
  boolean isDone() {
    return done;
  }

  /** Tells the outcome. A second time does nothing. */
  void tell() {
    try {
      callbacks.execute(completion);
    } catch (RuntimeException | Error e) {
      // The executor was shut down before the client, or fails: whoever waits must hear all the
      // same.
      spare.execute(completion);
    }
  }
}
