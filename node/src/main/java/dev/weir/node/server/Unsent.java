package dev.weir.node.server;

import dev.weir.messages.Acknowledged;
import dev.weir.messages.Answer;
import dev.weir.messages.BulkProgress;
import dev.weir.messages.ChannelNames;
import dev.weir.messages.ChannelPage;
import dev.weir.messages.Found;
import dev.weir.messages.ImportDeletions;
import dev.weir.messages.Message;
import dev.weir.messages.Page;
import dev.weir.messages.Served;
import dev.weir.node.sharing.Shared;
import dev.weir.topology.ChannelId;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The answers that one client has not read: bytes that its socket had no room for, and behind them
 * answers that are not encoded yet. Both count for the connection and for the node. A client that
 * takes nothing for {@link ServerConfig#unwritableTimeout} is cut off. Event loop only.
 *
 * <p>An answer that its socket takes at once costs a few reads of fields here, and no counting.
 */
final class Unsent {

  private static final Logger log = LoggerFactory.getLogger(Unsent.class);

  /** Between two looks at a client that has not read everything. */
  private static final Duration LOOK = Duration.ofMillis(100);

  /** What an answer takes beside its messages, and a message beside its body. */
  private static final int OVERHEAD = 128;

  /**
   * An answer that is not encoded yet.
   *
   * @param read the channel, if it was a read
   * @param bytes that it takes; of several in a row that are the same the last one has them
   */
  record Kept(long id, Optional<ChannelId> read, Served<?> served, long bytes) {}

  private final Desk desk;
  private final Channel channel;
  private final Runnable changed;
  private final Deque<Kept> kept = new ArrayDeque<>(0);
  private long keptBytes;

  /** Encoded bytes that were left after the latest flush. */
  private long encodedBytes;

  /** When the client was last seen to have taken something. */
  private long takenNanos;

  /** What was left at the last look; more than can be if the client has taken all since. */
  private long leftThen;

  private long progressThen;

  /** When it was last seen that the client takes more, or that this changed. */
  private long writableNanos;

  private boolean watching;

  /**
   * Nothing yet.
   *
   * @param changed told now and then, while there is something, that the client may have read
   */
  Unsent(Desk desk, Channel channel, Runnable changed) {
    this.desk = desk;
    this.channel = channel;
    this.changed = changed;
  }

  /** Whether the next answer of messages must wait until the client has read others. */
  boolean isBehind() {
    return !kept.isEmpty() || !hasRoom();
  }

  /** Whether another answer may be encoded. While the node keeps too much, each client has one. */
  boolean hasRoom() {
    return channel.isWritable() && (!desk.unsentBytes().isSpent() || count() == 0);
  }

  /** Whether an answer can wait. An answer to a write is small, and never refused. */
  static boolean canWait(Served<?> served) {
    return switch (wholeOf(served)) {
      case Page _, Found _, ChannelPage _, ChannelNames _ -> true;
      case Acknowledged _, BulkProgress _, ImportDeletions _ -> false;
    };
  }

  /** Keeps an answer until the client has read; false if it and the others take too much. */
  boolean keep(long id, Optional<ChannelId> read, Served<?> served) {
    Kept last = kept.peekLast();
    boolean isSame = last != null && isSame(wholeOf(last.served()), wholeOf(served));
    long more = OVERHEAD + (isSame ? 0 : bytesOf(wholeOf(served)));
    if (encodedBytes + keptBytes + more > desk.config().memory().unsentEach()
        || !desk.unsentBytes().take(more)) {
      return false;
    }
    keptBytes += more;
    long bytes = more;
    if (last != null && isSame) {
      bytes = last.bytes();
      kept.removeLast();
      kept.add(new Kept(last.id(), last.read(), last.served(), OVERHEAD));
    }
    kept.add(new Kept(id, read, served, bytes));
    return true;
  }

  @SuppressWarnings("ReferenceEquality") // Equal ones take their memory twice.
  private static boolean isSame(Answer one, Answer other) {
    return one == other;
  }

  /** The answer whose memory is kept, which is all of a page for those who get a part of it. */
  private static Answer wholeOf(Served<?> served) {
    return served instanceof Shared<?> shared ? shared.whole().answer() : served.answer();
  }

  private static long bytesOf(Answer answer) {
    return switch (answer) {
      case Page page -> bytesOf(page.messages());
      case Found found -> bytesOf(found.message().stream().toList());
      case ChannelPage page -> (long) page.channels().size() * OVERHEAD;
      case ChannelNames some -> (long) some.names().size() * (OVERHEAD + ChannelNames.MAX_BYTES);
      case Acknowledged _, BulkProgress _, ImportDeletions _ -> 0;
    };
  }

  private static long bytesOf(List<Message> messages) {
    long bytes = 0;
    for (Message message : messages) {
      bytes += OVERHEAD + message.body().bytes();
    }
    return bytes;
  }

  /** Whether answers wait. */
  boolean isKeeping() {
    return !kept.isEmpty();
  }

  /** The one that waits for longest, if any does. */
  @Nullable Kept first() {
    return kept.peek();
  }

  /** The first one waits no longer. */
  void removeFirst() {
    Kept first = kept.remove();
    keptBytes -= first.bytes();
    desk.unsentBytes().count(-first.bytes());
  }

  /** The socket was given all that is encoded: what it had no room for is counted. */
  void flushed() {
    long left = count();
    if (left == 0) {
      leftThen = Long.MAX_VALUE;
    }
    if (left == 0 && !kept.isEmpty()) {
      channel.eventLoop().execute(changed);
    } else if (left > 0 && !watching) {
      watching = true;
      takenNanos = desk.ticker().nanos();
      lookLater();
    }
  }

  private void lookLater() {
    if (channel.isWritable()) {
      // TLS fills the buffer a task before this is told of it, and a look may come in between.
      writableNanos = desk.ticker().nanos();
    }
    leftThen = encodedBytes;
    progressThen = progress();
    var _ = channel.eventLoop().schedule(this::look, LOOK.toNanos(), TimeUnit.NANOSECONDS);
  }

  /** There is room for more, or none any more. */
  void writabilityChanged() {
    writableNanos = desk.ticker().nanos();
  }

  private void look() {
    if (!channel.isActive()) {
      return;
    }
    long now = desk.ticker().nanos();
    if (count() < leftThen || progress() != progressThen) {
      takenNanos = now;
    }
    long mostNanos = desk.config().unwritableTimeout().toNanos();
    boolean isStuck = encodedBytes > 0 && now - takenNanos >= mostNanos;
    if (isStuck || (!channel.isWritable() && now - writableNanos >= mostNanos)) {
      log.info("{} does not read its answers", channel.remoteAddress());
      var _ = channel.close();
      return;
    }
    changed.run();
    watching = count() > 0;
    if (watching) {
      lookLater();
    }
  }

  /** The encoded bytes that are left, an answer of which a part was taken as a whole. */
  private long count() {
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    long left = buffer == null ? 0 : buffer.totalPendingWriteBytes();
    if (left != encodedBytes) {
      desk.unsentBytes().count(left - encodedBytes);
      encodedBytes = left;
    }
    return left;
  }

  /** How much was taken of the first answer that is left. */
  private long progress() {
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    return buffer == null ? 0 : buffer.currentProgress();
  }

  /** The connection is closed: nothing is kept any more. */
  void close() {
    desk.unsentBytes().count(-encodedBytes - keptBytes);
    encodedBytes = 0;
    keptBytes = 0;
    kept.clear();
  }
}
