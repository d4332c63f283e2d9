package dev.weir.node.server;

import dev.weir.client.protocol.Codec;
import dev.weir.client.protocol.Feature;
import dev.weir.client.protocol.Handshake;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Answer;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Page;
import dev.weir.messages.Served;
import dev.weir.messages.WeirException;
import dev.weir.node.sharing.Shared;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Epoch;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a connection writes: replies, and before them the range table, if the client follows it and
 * does not have the one by which they were made. Answers of messages are encoded as the client
 * takes them. Event loop only.
 */
final class Speaker {

  private static final Logger log = LoggerFactory.getLogger(Speaker.class);

  private static final Answer FOUND = new Found(Optional.empty());
  private static final Reply CANNOT_BE_SAID =
      new Reply.Refused(ErrorCode.INTERNAL, "the answer cannot be encoded", Duration.ZERO);

  private static final String UNREAD =
      "the client has not read its answers, and this node keeps no more of them";

  /** The hint of refusals for want of memory: ask again after this time. */
  static final Duration BACK_OFF = Duration.ofMillis(100);

  private final Desk desk;
  private final Channel channel;
  private final Unsent unsent;

  /** Made once, for it is a task again and again. */
  private final Runnable flush = this::flush;

  /** Who gets what was written last. */
  private final Dittos dittos = new Dittos();

  /** Whether the client has named {@link Feature#DITTO}; else each request gets a full answer. */
  private boolean dittoUnderstood;

  private boolean flushing;

  /** Not counted yet: what was written since the last flush. */
  private int answers;

  private int sharedAnswers;
  private long sharedBytes;
  private boolean following;
  private Optional<Epoch> known = Optional.empty();

  /**
   * A speaker that has said nothing.
   *
   * @param changed told now and then, while the client has not read everything, that it may have
   */
  Speaker(Desk desk, Channel channel, Runnable changed) {
    this.desk = desk;
    this.channel = channel;
    this.unsent = new Unsent(desk, channel, changed);
  }

  /**
   * Answers HELLO.
   *
   * @param features that the client has named
   */
  void welcome(long id, Reply.Welcome welcome, Set<Feature> features) {
    if (!channel.isActive()) {
      return;
    }
    dittoUnderstood = features.contains(Feature.DITTO);
    ResponseFrame frame = frame(id, Optional.empty(), welcome);
    write(Unpooled.wrappedBuffer(Handshake.encode(frame, Feature.ALL)));
    answers++;
  }

  /** The client wants each table that is newer than this. */
  void follow(Optional<Epoch> newest) {
    following = true;
    known = newest;
    sendTable();
  }

  /** Sends the node's table to a client that follows it and does not have it. */
  void sendTable() {
    Optional<EncodedTable> table = desk.table();
    if (following
        && table.isPresent()
        && isNews(table.get().table().epoch())
        && channel.isActive()
        && channel.isWritable()) {
      known = Optional.of(table.get().table().epoch());
      write(table.get().frame(channel.alloc(), 0, desk.clockMicros()));
    }
  }

  private boolean isNews(Epoch epoch) {
    return known.isEmpty() || epoch.isNewerThan(known.get());
  }

  /**
   * Says what was served: as bytes that others get as well, wherever it can be, and but once to
   * those of this connection who get the same in a row, if the client understands this. If the
   * client has too much to read already, it waits, or is refused.
   *
   * @param read the channel, if it was a read, of which there may be advice
   */
  void say(long id, Optional<ChannelId> read, Served<?> served) {
    if (!channel.isActive() || isRepeated(id, served)) {
      return;
    }
    if (unsent.isBehind()) {
      // Perhaps the client takes all that was written since the last flush.
      flush();
    }
    if (!unsent.isBehind() || !Unsent.canWait(served)) {
      sayNow(id, read, served);
    } else if (!unsent.keep(id, read, served)) {
      refuse(id, read, new WeirException(ErrorCode.OVERLOADED, UNREAD, BACK_OFF));
    }
  }

  /** Says what has waited, as much as the client takes. */
  void goOn() {
    sendTable();
    Unsent.Kept next = unsent.first();
    while (next != null && channel.isActive()) {
      boolean isRepeated = isRepeated(next.id(), next.served());
      if (!isRepeated && !unsent.hasRoom()) {
        return;
      }
      unsent.removeFirst();
      if (!isRepeated) {
        sayOrRefuse(next);
      }
      next = unsent.first();
    }
  }

  private void sayOrRefuse(Unsent.Kept next) {
    try {
      sayNow(next.id(), next.read(), next.served());
    } catch (RuntimeException | OutOfMemoryError e) {
      refuse(next.id(), next.read(), e);
    }
  }

  /** Whether answers wait for the client to read. */
  boolean isKeeping() {
    return unsent.isKeeping();
  }

  /** The client takes more, or nothing more. */
  void writabilityChanged() {
    unsent.writabilityChanged();
  }

  /** The connection is closed. */
  void close() {
    unsent.close();
  }

  /** Whether the client gets the very answer that was written last; then it will be told so. */
  private boolean isRepeated(long id, Served<?> served) {
    if (served instanceof Shared<?> shared && EncodedMessages.canHold(shared.whole().answer())) {
      sendTable();
      if (dittos.take(shared, id)) {
        answers++;
        sharedAnswers++;
        return true;
      }
    }
    return false;
  }

  private void sayNow(long id, Optional<ChannelId> read, Served<?> served) {
    if (served instanceof Shared<?> shared && EncodedMessages.canHold(shared.whole().answer())) {
      Optional<SplitReply> split = split(id, read, shared);
      if (split.isPresent()) {
        write(split.get());
      } else if (!isSaid(id, read, new Reply.Answered(shared.answer(), shared.receipt()))) {
        return;
      }
      if (dittoUnderstood) {
        dittos.begin(shared, id);
      }
    } else {
      say(id, read, new Reply.Answered(served.answer(), served.receipt()));
    }
  }

  /** Says what became of a request. */
  void say(long id, Optional<ChannelId> read, Reply reply) {
    if (channel.isActive()) {
      var _ = isSaid(id, read, reply);
    }
  }

  /** Writes a reply; false if it cannot be encoded, and the client was told so. */
  private boolean isSaid(long id, Optional<ChannelId> read, Reply reply) {
    sendTable();
    ByteBuf bytes;
    boolean isSaid = true;
    try {
      bytes = encoded(frame(id, read, reply));
    } catch (WeirException e) {
      log.error("an answer cannot be said in the protocol", e);
      bytes = encoded(frame(id, read, CANNOT_BE_SAID));
      isSaid = false;
    }
    write(bytes);
    answers++;
    return isSaid;
  }

  /** Says why a request was not served. */
  void refuse(long id, Optional<ChannelId> read, Throwable failure) {
    WeirException known = WeirException.of(failure);
    if (known.code() == ErrorCode.INTERNAL) {
      log.error("a request met a defect", failure);
    }
    say(id, read, new Reply.Refused(known.code(), known.getMessage(), known.retryAfter()));
  }

  /** Empty if everybody was told before, or the messages have no form on the wire. */
  private Optional<SplitReply> split(long id, Optional<ChannelId> read, Shared<?> shared) {
    try {
      return shared
          .whole()
          .use(
              answer -> EncodedMessages.of(answer, channel.alloc()),
              encoded -> encoded.frame(shared, id, () -> frame(id, read, headOf(shared))));
    } catch (WeirException e) {
      log.error("an answer for many cannot be encoded: each reader gets its own", e);
      return Optional.empty();
    }
  }

  /** The answer without its messages: no list of a part's messages is ever made. */
  private static Reply headOf(Shared<?> shared) {
    Answer head = FOUND;
    if (shared.whole().answer() instanceof Page whole) {
      head =
          shared
              .part()
              .map(part -> new Page(List.of(), part.older(), part.newer(), part.partial()))
              .orElseGet(() -> new Page(List.of(), whole.older(), whole.newer(), whole.partial()));
    }
    return new Reply.Answered(head, shared.receipt());
  }

  /** Two writes, which go out in one: joining the buffers before would only cost one more. */
  private void write(SplitReply split) {
    answers++;
    sharedAnswers++;
    sharedBytes += split.messages().readableBytes();
    write(split.head());
    write(split.messages());
  }

  /** Sends it with all that is written before the event loop has done what it is at. */
  private void write(ByteBuf bytes) {
    endDittos();
    var _ = channel.write(bytes, channel.voidPromise());
    if (!flushing) {
      flushing = true;
      channel.eventLoop().execute(flush);
    }
  }

  /**
   * Tells those who get what was written last, before anything else is. If that cannot be said, the
   * connection ends: its client then knows that they are not answered, and asks again.
   */
  private void endDittos() {
    long answered = dittos.answered();
    List<Long> others = dittos.end();
    if (others.isEmpty()) {
      return;
    }
    try {
      write(encoded(frame(answered, Optional.empty(), new Reply.Ditto(others))));
    } catch (RuntimeException | OutOfMemoryError e) {
      log.error("{} requests cannot be told that they are answered", others.size(), e);
      var _ = channel.close();
    }
  }

  /** Sends what is written. */
  void flush() {
    if (flushing) {
      endDittos();
      flushing = false;
      desk.counters().answered(answers, sharedAnswers, sharedBytes);
      answers = 0;
      sharedAnswers = 0;
      sharedBytes = 0;
      channel.flush();
      unsent.flushed();
    }
  }

  /** Sends everything that is written; whether no answer waits for the client to read. */
  boolean finish() {
    while (flushing) {
      // What the client takes makes room, for which more is written.
      flush();
    }
    return !unsent.isKeeping();
  }

  /** The share of channels that clients are asked to take elsewhere, in percent. */
  private int away() {
    return Math.min(desk.services().away().getAsInt(), ResponseFrame.MAX_AWAY);
  }

  private ResponseFrame frame(long id, Optional<ChannelId> read, Reply reply) {
    int away = away();
    return new ResponseFrame(
        id,
        desk.clockMicros(),
        read.flatMap(desk.services().spreading()),
        away > 0 ? OptionalInt.of(away) : OptionalInt.empty(),
        reply);
  }

  private ByteBuf encoded(ResponseFrame frame) {
    int size = Codec.sizeOf(frame);
    ByteBuf bytes = channel.alloc().directBuffer(size);
    try {
      Codec.encode(frame, bytes.internalNioBuffer(0, size));
      return bytes.writerIndex(size);
    } catch (RuntimeException | Error e) {
      bytes.release();
      throw e;
    }
  }
}
