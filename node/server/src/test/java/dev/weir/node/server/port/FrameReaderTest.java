package dev.weir.node.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.messages.MessageId;
import dev.weir.messages.ReadLevel;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Memory retained for a partial frame. */
class FrameReaderTest {

  private static final MessageId ID = MessageId.of(1_700_000_000_000L, 0, 1, 1);

  private final ServerContext serverContext =
      new ServerContext(
          ServerConfig.at(new NodeAddress("127.0.0.1", 1)),
          new NodeIdentity(new NodeId("eu-1"), new Region("eu")),
          FakeServices.of(new FakeMessages(), seen -> ID),
          ClientAuthenticator.open(),
          new HybridClock(() -> Instant.EPOCH.plusSeconds(1_700_000_000)),
          () -> 0);
  private final FrameReader reader = new FrameReader(serverContext);
  private final UnpooledByteBufAllocator memory = new UnpooledByteBufAllocator(false);
  private final EmbeddedChannel channel = new EmbeddedChannel(reader);

  @BeforeEach
  void countMemory() {
    channel.config().setAllocator(memory);
  }

  @AfterEach
  void close() {
    channel.finishAndReleaseAll();
    assertThat(serverContext.halfReadBytes().taken()).isZero();
    assertThat(memory.metric().usedHeapMemory()).isZero();
  }

  /**
   * Otherwise a megabyte would stay allocated, outside any budget, until the next frame completes.
   */
  @ParameterizedTest
  @ValueSource(ints = {1, 3, 5, 20})
  void fewBytesBehindALargeFrame_doNotKeepItsBuffer(int few) {
    reader.allowLargeFrames();
    byte[] large = frame(1, 400_000);
    byte[] next = frame(2, 10);
    ByteBuf buffer = Unpooled.directBuffer(large.length + few);
    buffer.writeBytes(large).writeBytes(next, 0, few);

    channel.writeInbound(buffer);

    assertThat(buffer.refCnt()).isZero();
    assertThat(read()).isEqualTo(1);

    channel.writeInbound(Unpooled.wrappedBuffer(Arrays.copyOfRange(next, few, next.length)));
    assertThat(read()).isEqualTo(2);
  }

  @Test
  void fewBytes_goWithTheirClient() {
    ByteBuf buffer = Unpooled.directBuffer(400_000);
    channel.writeInbound(buffer.writeBytes(frame(1, 10), 0, 5));
    assertThat(memory.metric().usedHeapMemory()).isEqualTo(5);
    channel.close();
    assertThat(memory.metric().usedHeapMemory()).isZero();
  }

  private long read() {
    RequestFrame frame = channel.readInbound();
    return frame.id();
  }

  private static byte[] frame(long id, int bytes) {
    Append append = new Append(new ChannelId(42), ID, 7, Body.of("x".repeat(bytes)));
    return RawClient.encode(
        new RequestFrame(id, Duration.ofSeconds(5), new Query.Ask(append, ReadLevel.SESSION)));
  }
}
