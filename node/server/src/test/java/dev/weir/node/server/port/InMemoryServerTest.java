package dev.weir.node.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Body;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Payload;
import dev.weir.messages.ReadLevel;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** In-memory connections behave like socket connections. */
class InMemoryServerTest {

  private static final MessageId ID = MessageId.of(1_700_000_000_000L, 0, 1, 1);
  private static final Get GET = new Get(new ChannelId(42), ID);
  private static final int IN_FLIGHT = 4;

  private final FakeMessages messages = new FakeMessages();
  private long nanos = -5_000_000_000L;
  private int wanted;
  private final ConnectionAcceptor acceptor =
      new ConnectionAcceptor(
          new ServerConfig(
              new NodeAddress("127.0.0.1", 1),
              2,
              IN_FLIGHT,
              Duration.ofSeconds(2),
              Duration.ofSeconds(3),
              Duration.ofSeconds(60),
              Duration.ofSeconds(10),
              ServerConfig.Memory.ofProcess()),
          new NodeIdentity(new NodeId("eu-1"), new Region("eu")),
          FakeServices.of(messages, seen -> ID),
          ClientAuthenticator.open(),
          new HybridClock(() -> Instant.EPOCH.plusSeconds(1_700_000_000)),
          () -> nanos);
  private final InMemoryServer server =
      new InMemoryServer(acceptor, ByteBufAllocator.DEFAULT, () -> nanos, () -> wanted++);

  @AfterEach
  void close() {
    server.close();
  }

  private InMemoryClient client() {
    return new InMemoryClient(server);
  }

  private void advance(Duration time) {
    nanos += time.toNanos();
    server.runTasks();
  }

  @Test
  void nothingHappens_beforeATurn_whichIsWantedOnce() throws Exception {
    InMemoryClient client = client();
    client.say(1, new Query.Hello(1, 1, Payload.EMPTY, "hand"));
    assertThat(wanted).isEqualTo(1);
    assertThat(server.leftNanos()).isZero();
    assertThat(client.answers()).isEmpty();
    server.runTasks();
    assertThat(client.answers().getFirst().reply()).isInstanceOf(Reply.Welcome.class);
    assertThat(server.leftNanos()).isEqualTo(Duration.ofSeconds(60).toNanos());

    client.say(2, new Query.Ask(GET, ReadLevel.SESSION));
    server.runTasks();
    assertThat(wanted).isEqualTo(2);
    messages.take().answer(new Found(Optional.empty()));
    assertThat(wanted).isEqualTo(3);
    assertThat(client.answers()).isEmpty();
    server.runTasks();
    assertThat(client.answers()).extracting(ResponseFrame::id).containsExactly(2L);
  }

  @Test
  void oneTooMany_isRefused() {
    client().welcomed();
    client().welcomed();
    InMemoryClient third = client();
    server.runTasks();
    assertThat(((Reply.Refused) third.answers().getFirst().reply()).code())
        .isEqualTo(ErrorCode.TOO_MANY_CONNECTIONS);
    assertThat(third.closed).isEqualTo(1);
    assertThat(acceptor.connections()).isEqualTo(2);
  }

  @Test
  void bytesInPieces_areAFrame_andHalfOfOneIsCutOff() {
    InMemoryClient client = client().welcomed();
    byte[] ping = RawClient.encode(new RequestFrame(7, Duration.ofSeconds(1), new Query.Ping()));
    for (byte each : ping) {
      client.connection.receive(ByteBuffer.wrap(new byte[] {each}));
      server.runTasks();
    }
    assertThat(client.answers()).extracting(ResponseFrame::id).containsExactly(7L);
    client.connection.receive(ByteBuffer.wrap(ping, 0, 3));
    server.runTasks();
    assertThat(server.leftNanos()).isEqualTo(Duration.ofSeconds(3).toNanos());
    advance(Duration.ofSeconds(3));
    assertThat(client.closed).isEqualTo(1);
    assertThat(client.connection.isOpen()).isFalse();
  }

  @Test
  void tooManyInFlight_areNotRead_beforeOneIsAnswered() throws Exception {
    InMemoryClient client = client().welcomed();
    for (int id = 0; id < IN_FLIGHT + 3; id++) {
      client.say(id, new Query.Ask(GET, ReadLevel.SESSION));
      server.runTasks();
    }
    assertThat(messages.waiting()).isEqualTo(IN_FLIGHT);
    assertThat(client.connection.unread()).isPositive();
    for (int id = 0; id < IN_FLIGHT + 3; id++) {
      messages.take().answer(new Found(Optional.empty()));
      server.runTasks();
    }
    assertThat(client.answers()).hasSize(IN_FLIGHT + 3);
    assertThat(client.connection.unread()).isZero();
  }

  @Test
  void framesOfOneRead_beyondTheLimit_waitInOrder() throws Exception {
    InMemoryClient client = client().welcomed();
    int requests = 3 * IN_FLIGHT;
    ByteArrayOutputStream atOnce = new ByteArrayOutputStream();
    for (int id = 1; id <= requests; id++) {
      Query get = new Query.Ask(new Get(new ChannelId(id), ID), ReadLevel.SESSION);
      atOnce.writeBytes(RawClient.encode(new RequestFrame(id, Duration.ofSeconds(1), get)));
    }
    client.say(atOnce.toByteArray());
    client.say(99, new Query.Ping());
    server.runTasks();

    // The connection is unwritable while the answers come, so all permits become free at once.
    Channel channel = acceptor.group().iterator().next();
    ChannelOutboundBuffer buffer = channel.unsafe().outboundBuffer();
    for (int first = 1; first <= requests; first += IN_FLIGHT) {
      assertThat(messages.waiting()).isEqualTo(IN_FLIGHT);
      buffer.setUserDefinedWritability(1, false);
      for (int id = first; id < first + IN_FLIGHT; id++) {
        FakeMessages.Asked asked = messages.take();
        assertThat(asked.request().routingKey()).contains(new ChannelId(id));
        asked.answer(new Found(Optional.empty()));
      }
      server.runTasks();
      assertThat(messages.waiting()).isZero();
      buffer.setUserDefinedWritability(1, true);
      server.runTasks();
    }
    assertThat(client.answers()).extracting(ResponseFrame::id).hasSize(requests + 1).contains(99L);
  }

  @Test
  void writableAgain_sendsTheRest() throws Exception {
    InMemoryClient client = client().welcomed();
    client.capacity = 10;
    Message large = Message.created(ID, 7, Body.of("x".repeat(60_000)));
    IntStream.range(0, IN_FLIGHT)
        .forEach(id -> client.say(id, new Query.Ask(GET, ReadLevel.SESSION)));
    server.runTasks();
    for (int id = 0; id < IN_FLIGHT; id++) {
      messages.take().answer(new Found(Optional.of(large)));
    }
    server.runTasks();
    assertThat(client.answers()).isEmpty();
    client.reads(Integer.MAX_VALUE);
    assertThat(client.answers()).hasSize(IN_FLIGHT);
    assertThat(client.closed).isZero();
  }

  @Test
  void end_isNoticedBehindTheLastBytes_andAResetAtOnce() throws Exception {
    InMemoryClient ending = client().welcomed();
    ending.say(2, new Query.Ping());
    ending.connection.end();
    server.runTasks();
    assertThat(ending.answers()).extracting(ResponseFrame::id).containsExactly(2L);
    assertThat(ending.closed).isEqualTo(1);

    InMemoryClient broken = client().welcomed();
    broken.say(2, new Query.Ask(GET, ReadLevel.SESSION));
    server.runTasks();
    FakeMessages.Asked asked = messages.take();
    assertThat(asked.call().caller().isGone()).isFalse();
    broken.connection.reset();
    server.runTasks();
    assertThat(asked.call().caller().isGone()).isTrue();
    asked.answer(new Found(Optional.empty()));
    server.runTasks();
    assertThat(broken.answers()).isEmpty();
    assertThat(broken.closed).isEqualTo(1);
    assertThat(acceptor.connections()).isZero();
  }

  @Test
  void drain_waitsForAnswersInFlight() throws Exception {
    InMemoryClient client = client().welcomed();
    client.say(2, new Query.Ask(GET, ReadLevel.SESSION));
    server.runTasks();
    acceptor.drain();
    server.runTasks();
    assertThat(client.closed).isZero();
    messages.take().answer(new Found(Optional.empty()));
    server.runTasks();
    assertThat(client.answers()).extracting(ResponseFrame::id).containsExactly(0L, 2L);
    assertThat(client.closed).isEqualTo(1);
  }

  @Test
  void silence_isClosedAfterItsTime() {
    InMemoryClient client = client().welcomed();
    advance(Duration.ofSeconds(59));
    assertThat(client.closed).isZero();
    advance(Duration.ofSeconds(1));
    assertThat(client.closed).isEqualTo(1);
    assertThat(server.leftNanos()).isEqualTo(Long.MAX_VALUE);
  }
}
