package dev.weir.client.protocol;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.messages.Payload;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Set;
import org.junit.jupiter.api.Test;

/** The features that HELLO and WELCOME name. */
class HandshakeTest {

  private static final ResponseFrame WELCOME =
      new ResponseFrame(1, 1, new Reply.Welcome(1, new NodeId("eu-1"), new Region("eu"), 5));

  @Test
  void unknownFeatures_areIgnored() {
    ByteBuffer hello = Handshake.encode(hello(0), Set.of(Feature.DITTO));
    hello.put(Codec.REQUEST_HEADER_BYTES + HeaderExtensions.ENTRY_BYTES, (byte) 255);
    assertThat(FrameWithFeatures.decoded(hello))
        .isEqualTo(new FrameWithFeatures(hello(0), Set.of()));
  }

  /** Maximum-size credentials work even though they leave no space for features. */
  @Test
  void longestHello_isWrittenWithoutFeatures() {
    int most = Codec.MAX_HELLO + Codec.LENGTH_BYTES - Codec.sizeOf(hello(0));
    assertThat(FrameWithFeatures.decoded(Handshake.encode(hello(most), Set.of(Feature.DITTO))))
        .isEqualTo(new FrameWithFeatures(hello(most), Set.of()));
    assertThatThrownBy(() -> Handshake.encode(hello(most + 1), Set.of(Feature.DITTO)))
        .isInstanceOf(CodecException.class)
        .hasMessageContaining("at most 4096");
  }

  @Test
  void replies_knowWhatWelcomeNamed() {
    Replies replies = new Replies();
    assertThat(replies.features()).isEmpty();
    replies.read(content(Handshake.encode(WELCOME, Feature.ALL)));
    replies.read(content(Handshake.encode(new ResponseFrame(2, 1, new Reply.Pong()), Set.of())));
    assertThat(replies.features()).isEqualTo(Feature.ALL);
  }

  private static RequestFrame hello(int credentials) {
    Payload bytes = Payload.of(new byte[credentials]);
    return new RequestFrame(1, Duration.ZERO, new Query.Hello(1, 1, bytes, "java"));
  }

  private static ByteBuffer content(ByteBuffer frame) {
    return frame.position(Codec.LENGTH_BYTES);
  }
}
