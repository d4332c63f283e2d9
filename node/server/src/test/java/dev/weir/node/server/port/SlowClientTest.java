package dev.weir.node.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Feature;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Answer;
import dev.weir.messages.Append;
import dev.weir.messages.Body;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.foundation.requests.CoalescedAnswer;
import dev.weir.node.foundation.requests.CoalescedAnswer.EncodeOnce;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.ChannelId;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.Region;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.Channel;
import io.netty.channel.ChannelOutboundBuffer;
import io.netty.channel.WriteBufferWaterMark;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Clients that send or read slowly, or not at all, use bounded memory. */
class SlowClientTest {

  private static final int KB = 1_000;
  private static final int MB = 1_000 * KB;
  private static final int PAGE_BYTES = 300 * KB;
  private static final Duration PATIENCE = Duration.ofSeconds(10);
  private static final ChannelId CHANNEL = new ChannelId(42);
  private static final MessageId ID = MessageId.of(1_700_000_000_000L, 0, 1, 1);
  private static final History LATEST = new History(CHANNEL, Slice.newest(), 50);

  private final FakeMessages messages = new FakeMessages();
  private final ConnectionAcceptor acceptor =
      new ConnectionAcceptor(
          new ServerConfig(
              new NodeAddress("127.0.0.1", 1),
              100,
              64,
              PATIENCE,
              PATIENCE,
              Duration.ofSeconds(60),
              PATIENCE,
              new ServerConfig.Memory(4 * MB, 10 * MB, MB)),
          new NodeIdentity(new NodeId("eu-1"), new Region("eu")),
          FakeServices.of(messages, seen -> ID),
          ClientAuthenticator.open(),
          new HybridClock(() -> Instant.EPOCH.plusSeconds(1_700_000_000)),
          () -> nanos());
  private long nanos = 7;
  private final InMemoryServer server =
      new InMemoryServer(acceptor, ByteBufAllocator.DEFAULT, () -> nanos(), () -> {});

  @AfterEach
  void close() {
    server.close();
    assertThat(acceptor.unsentBytes()).as("nothing is kept for clients that have gone").isZero();
    assertThat(acceptor.halfReadBytes()).isZero();
  }

  private long nanos() {
    return nanos;
  }

  /** Advances time and runs the server's due tasks. */
  private void advance(Duration time) {
    long end = nanos + time.toNanos();
    while (server.leftNanos() <= end - nanos) {
      nanos += server.leftNanos();
      server.runTasks();
    }
    nanos = end;
  }

  /** Sends requests and answers each with a separate page. */
  private void ask(InMemoryClient client, int requests) throws InterruptedException {
    for (int id = 1; id <= requests; id++) {
      client.say(id, new Query.Ask(LATEST, ReadLevel.SESSION));
    }
    server.runTasks();
    for (int id = 1; id <= requests; id++) {
      messages.take().answer(page());
    }
    server.runTasks();
  }

  private static Page page() {
    Message message = Message.created(ID, 7, Body.of("x".repeat(PAGE_BYTES)));
    return new Page(List.of(message), Optional.empty(), Optional.empty(), false);
  }

  private static List<Long> refused(List<ResponseFrame> answers) {
    return answers.stream()
        .filter(answer ->
            answer.reply() instanceof Reply.Refused refused
                && refused.code() == ErrorCode.OVERLOADED)
        .map(ResponseFrame::id)
        .toList();
  }

  @Test
  void answersBeyondTheBound_areRefused_andTheOthersWait() throws Exception {
    InMemoryClient client = new InMemoryClient(server).welcomed();
    client.capacity = 0;
    ask(client, 40);
    assertThat(acceptor.unsentBytes()).isBetween(3L * MB, 4L * MB + PAGE_BYTES);

    client.reads(Integer.MAX_VALUE);
    List<ResponseFrame> answers = client.answers();
    assertThat(answers).extracting(ResponseFrame::id).doesNotHaveDuplicates().hasSize(40);
    assertThat(refused(answers)).hasSizeBetween(26, 28);
    assertThat(acceptor.unsentBytes()).isZero();
  }

  @Test
  void clientsTogether_haveABound_andOneThatReadsIsServed() throws Exception {
    List<InMemoryClient> slow = new ArrayList<>();
    for (int i = 0; i < 5; i++) {
      InMemoryClient client = new InMemoryClient(server).welcomed();
      client.capacity = 0;
      slow.add(client);
      ask(client, 12);
    }
    assertThat(acceptor.unsentBytes()).isBetween(9L * MB, 13L * MB);
    InMemoryClient good = new InMemoryClient(server).welcomed();
    ask(good, 12);
    assertThat(good.answers()).hasSize(12).allMatch(answer -> refused(List.of(answer)).isEmpty());

    slow.forEach(client -> client.reads(Integer.MAX_VALUE));
    assertThat(slow).allMatch(client -> client.answers().size() == 12);
  }

  /** Fifty requests of one connection that meet in one flight need no more memory than one. */
  @Test
  void answerThatManyGet_waitsOnce_andIsSentOnce() throws Exception {
    InMemoryClient client = new InMemoryClient(server).welcomed(Feature.DITTO);
    client.capacity = 0;
    for (int id = 1; id <= 54; id++) {
      client.say(id, new Query.Ask(LATEST, ReadLevel.SESSION));
    }
    server.runTasks();
    for (int i = 0; i < 4; i++) {
      messages.take().answer(page());
    }
    server.runTasks();
    long before = acceptor.unsentBytes();
    try (EncodeOnce whole = new EncodeOnce(page())) {
      CoalescedAnswer<Answer> share = new CoalescedAnswer<>(whole, Optional.empty(), Receipt.NONE);
      for (int i = 0; i < 50; i++) {
        messages.take().serve(share);
      }
      server.runTasks();
    }
    assertThat(acceptor.unsentBytes() - before).isBetween((long) PAGE_BYTES, 2L * PAGE_BYTES);

    client.reads(Integer.MAX_VALUE);
    List<ResponseFrame> answers = client.answers();
    assertThat(answers).extracting(ResponseFrame::id).containsExactly(1L, 2L, 3L, 4L, 5L, 5L);
    assertThat(answers.getLast().reply())
        .isInstanceOfSatisfying(Reply.Ditto.class, ditto -> assertThat(ditto.ids()).hasSize(49));
  }

  @Test
  void writes_areAcknowledged_howeverMuchIsUnread() throws Exception {
    InMemoryClient client = new InMemoryClient(server).welcomed();
    client.capacity = 0;
    Append append = new Append(CHANNEL, ID, 7, Body.of("hello"));
    for (int id = 1; id <= 40; id++) {
      Query query = new Query.Ask(id % 2 == 0 ? append : LATEST, ReadLevel.SESSION);
      client.say(id, query);
    }
    server.runTasks();
    for (int id = 1; id <= 40; id++) {
      FakeMessages.Asked asked = messages.take();
      asked.answer(asked.request() instanceof Append ? new Acknowledged() : page());
    }
    server.runTasks();
    client.reads(Integer.MAX_VALUE);
    List<ResponseFrame> answers = client.answers();
    assertThat(answers).hasSize(40);
    assertThat(refused(answers)).isNotEmpty().allMatch(id -> id % 2 == 1);
  }

  @Test
  void drainingNode_letsTheClientReadAll_beforeItCloses() throws Exception {
    InMemoryClient client = new InMemoryClient(server).welcomed();
    client.capacity = 0;
    ask(client, 10);
    acceptor.drain();
    advance(Duration.ofSeconds(5));
    assertThat(client.closed).isZero();
    client.reads(Integer.MAX_VALUE);
    assertThat(client.answers()).hasSize(11);
    assertThat(client.closed).isEqualTo(1);
  }

  /** The answer is so small that the connection stays writable. */
  @Test
  void clientThatTakesNothingOfOneAnswer_isCutOff() throws Exception {
    InMemoryClient client = new InMemoryClient(server).welcomed();
    client.capacity = 10;
    ask(client, 1);
    advance(Duration.ofSeconds(9));
    client.reads(10);
    advance(Duration.ofSeconds(9));
    assertThat(client.closed).isZero();
    advance(Duration.ofSeconds(2));
    assertThat(client.closed).isEqualTo(1);
  }

  /** A coalesced answer's head fills the buffer before its messages are written. */
  @Test
  void drainingNode_closesBehindTheLastAnswer_notWithinIt() throws Exception {
    InMemoryClient client = new InMemoryClient(server).welcomed();
    client.capacity = 0;
    channel().config().setWriteBufferWaterMark(new WriteBufferWaterMark(1, 50));
    client.say(1, new Query.Ask(LATEST, ReadLevel.SESSION));
    client.say(2, new Query.Ask(LATEST, ReadLevel.SESSION));
    server.runTasks();
    try (EncodeOnce first = new EncodeOnce(page());
        EncodeOnce second = new EncodeOnce(page())) {
      messages.take().serve(new CoalescedAnswer<>(first, Optional.empty(), Receipt.NONE));
      messages.take().serve(new CoalescedAnswer<>(second, Optional.empty(), Receipt.NONE));
      server.runTasks();
      acceptor.drain();
      server.runTasks();
      client.reads(Integer.MAX_VALUE);
    }
    assertThat(client.answers()).extracting(ResponseFrame::id).containsExactly(1L, 0L, 2L);
    assertThat(client.closed).isEqualTo(1);
  }

  /** It would wait forever, because the server does not read from a client with a backlog. */
  @Test
  void clientWhoseAnswersCannotBeEncoded_isCutOff() throws Exception {
    ResponseWriterTest.Memory memory = new ResponseWriterTest.Memory();
    InMemoryClient client = new InMemoryClient(server).welcomed();
    channel().config().setAllocator(memory);
    channel().config().setWriteBufferWaterMark(new WriteBufferWaterMark(400 * KB, MB));
    client.capacity = 0;
    ask(client, 5);
    while (acceptor.unsentBytes() < 12 * MB) {
      InMemoryClient other = new InMemoryClient(server).welcomed();
      other.capacity = 0;
      ask(other, 1);
    }
    client.reads(4 * PAGE_BYTES - 1);
    memory.empty = true;
    client.reads(Integer.MAX_VALUE);
    assertThat(client.answers()).hasSize(4);
    assertThat(client.closed).isZero();
    advance(Duration.ofSeconds(1));
    assertThat(client.closed).isEqualTo(1);
  }

  private Channel channel() {
    return acceptor.group().iterator().next();
  }

  /** With TLS, the writability event comes one task later. */
  @Test
  void bufferThatHasJustFilled_isNoReasonToCutOff() throws Exception {
    InMemoryClient client = new InMemoryClient(server).welcomed();
    client.capacity = 10;
    ask(client, 1);
    for (int i = 0; i < 3; i++) {
      advance(Duration.ofSeconds(5));
      client.reads(10);
    }
    advance(Duration.ofMillis(150));
    nanos += server.leftNanos();
    ChannelOutboundBuffer buffer = channel().unsafe().outboundBuffer();
    channel().eventLoop().execute(() -> buffer.setUserDefinedWritability(1, false));
    server.runTasks();
    assertThat(client.closed).isZero();
  }

  /** At each check, a new answer of the same size is written but not flushed. */
  @Test
  void clientThatTakesEverythingAtOnce_isNotCutOff() throws Exception {
    InMemoryClient client = new InMemoryClient(server).welcomed();
    client.capacity = 10;
    ask(client, 1);
    client.capacity = Integer.MAX_VALUE;
    for (int id = 2; id < 150; id++) {
      client.say(id, new Query.Ask(LATEST, ReadLevel.SESSION));
      server.runTasks();
      nanos += server.leftNanos();
      messages.take().answer(page());
      server.runTasks();
      assertThat(client.closed).isZero();
    }
  }

  private static byte[] largeAppend(long id) {
    Append append = new Append(CHANNEL, ID, 7, Body.of("x".repeat(400 * KB)));
    Query query = new Query.Ask(append, ReadLevel.SESSION);
    return RawClient.encode(new RequestFrame(id, Duration.ofSeconds(5), query));
  }

  @Test
  void requestThatComesInPieces_isRefused_whenTooMuchOfOthersIsHalfRead() throws Exception {
    byte[] append = largeAppend(9);
    int half = 300 * KB;
    List<InMemoryClient> clients = new ArrayList<>();
    for (int i = 0; i < 6; i++) {
      InMemoryClient client = new InMemoryClient(server).welcomed();
      clients.add(client);
      client.say(Arrays.copyOf(append, half));
      server.runTasks();
      assertThat(acceptor.halfReadBytes()).isLessThanOrEqualTo(MB);
    }
    clients.getLast().say(Arrays.copyOfRange(append, half, append.length));
    clients.getLast().say(10, new Query.Ping());
    server.runTasks();
    List<ResponseFrame> answers = clients.getLast().answers();
    assertThat(refused(answers)).containsExactly(9L);
    assertThat(answers).extracting(ResponseFrame::id).containsExactly(9L, 10L);

    clients.getFirst().say(Arrays.copyOfRange(append, half, append.length));
    server.runTasks();
    assertThat(messages.take().request()).isInstanceOf(Append.class);
  }

  /** The server does not read while too many requests are in flight. */
  @Test
  void timeInWhichTheServerDidNotRead_isNotTheClients() throws Exception {
    InMemoryClient client = new InMemoryClient(server).welcomed();
    byte[] ping = RawClient.encode(new RequestFrame(99, PATIENCE, new Query.Ping()));
    for (int id = 1; id < 64; id++) {
      client.say(id, new Query.Ask(LATEST, ReadLevel.SESSION));
    }
    server.runTasks();
    byte[] last =
        RawClient.encode(new RequestFrame(64, PATIENCE, new Query.Ask(LATEST, ReadLevel.SESSION)));
    byte[] andHalf = Arrays.copyOf(last, last.length + 5);
    System.arraycopy(ping, 0, andHalf, last.length, 5);
    client.say(andHalf);
    server.runTasks();
    advance(PATIENCE.minusMillis(1));
    messages.take().answer(Page.EMPTY);
    server.runTasks();
    advance(Duration.ofSeconds(2));
    assertThat(client.closed).isZero();
    client.say(Arrays.copyOfRange(ping, 5, ping.length));
    server.runTasks();
    assertThat(client.answers()).extracting(ResponseFrame::id).containsExactly(1L, 99L);
  }

  /** Bytes that arrive during a process pause are still unread when it ends. */
  @Test
  void pauseOfTheProcess_isNotTheClients() {
    InMemoryClient client = new InMemoryClient(server).welcomed();
    byte[] ping = RawClient.encode(new RequestFrame(99, PATIENCE, new Query.Ping()));
    client.say(Arrays.copyOf(ping, 5));
    server.runTasks();
    nanos += Duration.ofSeconds(30).toNanos();
    server.runTasks();
    assertThat(client.closed).isZero();
    advance(PATIENCE);
    assertThat(client.closed).isEqualTo(1);
  }
}
