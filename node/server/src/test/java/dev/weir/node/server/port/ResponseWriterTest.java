package dev.weir.node.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Feature;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.messages.Answer;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.foundation.requests.CoalescedAnswer;
import dev.weir.node.foundation.requests.CoalescedAnswer.EncodeOnce;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import io.netty.buffer.AbstractByteBufAllocator;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.UnpooledDirectByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.time.InstantSource;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Writing responses when buffer allocation fails. */
class ResponseWriterTest {

  /** Fails allocations while {@code empty} is set. */
  static final class Memory extends AbstractByteBufAllocator {

    boolean empty;

    @Override
    protected ByteBuf newHeapBuffer(int initialCapacity, int maxCapacity) {
      return newDirectBuffer(initialCapacity, maxCapacity);
    }

    @Override
    protected ByteBuf newDirectBuffer(int initialCapacity, int maxCapacity) {
      if (empty) {
        throw new OutOfMemoryError("no direct memory left");
      }
      return new UnpooledDirectByteBuf(this, initialCapacity, maxCapacity);
    }

    @Override
    public boolean isDirectBufferPooled() {
      return false;
    }
  }

  private final Memory memory = new Memory();
  private final EmbeddedChannel channel = new EmbeddedChannel();
  private final EncodeOnce whole = new EncodeOnce(Page.EMPTY);
  private final FakeMessages messages = new FakeMessages();
  private final ServerContext serverContext =
      new ServerContext(
          ServerConfig.at(new NodeAddress("127.0.0.1", 0)),
          new NodeIdentity(new NodeId("eu-1"), new Region("eu")),
          FakeServices.of(messages, seenMicros -> MessageId.MIN),
          ClientAuthenticator.open(),
          new HybridClock(InstantSource.system()),
          System::nanoTime);
  private final ResponseWriter writer = new ResponseWriter(serverContext, channel, () -> {});

  @AfterEach
  void release() {
    whole.close();
    channel.finishAndReleaseAll();
  }

  @Test
  void connectionEnds_whenARepeatedAnswerCannotBeSent() {
    channel.config().setAllocator(memory);
    Reply.Welcome welcome = new Reply.Welcome(1, new NodeId("eu-1"), new Region("eu"), 2);
    writer.welcome(1, welcome, Set.of(Feature.DITTO));
    CoalescedAnswer<Answer> answer = new CoalescedAnswer<>(whole, Optional.empty(), Receipt.NONE);
    writer.respond(1, Optional.empty(), answer);
    writer.respond(2, Optional.empty(), answer);
    assertThat(channel.isOpen()).isTrue();

    memory.empty = true;
    writer.flush();

    assertThat(channel.isOpen()).isFalse();
  }

  @Test
  void connectionEnds_whenARequestCannotEvenBeRefused() throws Exception {
    channel.config().setAllocator(memory);
    ConnectionRequests requests = new ConnectionRequests(serverContext, channel, writer, () -> {});
    Query get = new Query.Ask(new Get(new ChannelId(1), MessageId.MIN), ReadLevel.SESSION);
    requests.submit(new RequestFrame(1, Duration.ofSeconds(5), get), System.nanoTime());

    memory.empty = true;
    messages.take().answer(new Found(Optional.empty()));
    channel.runPendingTasks();

    assertThat(requests.count()).isZero();
    assertThat(channel.isOpen()).isFalse();
  }
}
