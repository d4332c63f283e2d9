package dev.weir.node.server.port;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ids.HybridClock;
import dev.weir.client.protocol.Feature;
import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.ResponseFrame;
import dev.weir.messages.Answer;
import dev.weir.messages.Body;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.node.foundation.auth.ClientAuthenticator;
import dev.weir.node.foundation.requests.CoalescedAnswer;
import dev.weir.node.foundation.requests.CoalescedAnswer.EncodeOnce;
import dev.weir.node.region.NodeIdentity;
import dev.weir.topology.ChannelId;
import dev.weir.topology.Epoch;
import dev.weir.topology.Member;
import dev.weir.topology.NodeAddress;
import dev.weir.topology.NodeId;
import dev.weir.topology.RangeTable;
import dev.weir.topology.Region;
import java.io.IOException;
import java.time.InstantSource;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Consecutive identical answers on one connection are written once, if the client supports that.
 */
class DittoTest {

  private static final Region EU = new Region("eu");
  private static final NodeId SELF = new NodeId("eu-1");

  private final FakeMessages messages = new FakeMessages();
  private final ProtocolServer server =
      new ProtocolServer(
          new ConnectionAcceptor(
              ServerConfig.at(new NodeAddress("127.0.0.1", 0)),
              new NodeIdentity(SELF, EU),
              FakeServices.of(messages, seenMicros -> MessageId.MIN),
              ClientAuthenticator.open(),
              new HybridClock(InstantSource.system()),
              System::nanoTime));
  private final EncodeOnce whole = new EncodeOnce(page(1));
  private final EncodeOnce other = new EncodeOnce(page(2));
  private NodeAddress address;
  private RawClient client;

  @BeforeEach
  void connect() throws IOException {
    address = server.start();
    client = RawClient.welcomed(address, Feature.DITTO);
  }

  @AfterEach
  void stop() throws IOException {
    client.close();
    server.close();
    whole.close();
    other.close();
  }

  @Test
  void consecutiveEqualAnswers_areSentOnce() throws Exception {
    List<FakeMessages.Asked> asked = ask(6);
    CoalescedAnswer<Answer> one = share(whole);
    CoalescedAnswer<Answer> two = share(other);
    together(asked, List.of(one, one, one, two, one, one));

    assertThat(receive()).isEqualTo("1 page 1");
    assertThat(receive()).isEqualTo("1 ditto [2, 3]");
    assertThat(receive()).isEqualTo("4 page 2");
    assertThat(receive()).isEqualTo("5 page 1");
    assertThat(receive()).isEqualTo("5 ditto [6]");
  }

  @Test
  void clientWithoutTheFeature_getsEveryAnswerInFull() throws Exception {
    try (RawClient older = RawClient.welcomed(address)) {
      CoalescedAnswer<Answer> one = share(whole);
      together(ask(older, 3), List.of(one, one, one));

      assertThat(receive(older)).isEqualTo("1 page 1");
      assertThat(receive(older)).isEqualTo("2 page 1");
      assertThat(receive(older)).isEqualTo("3 page 1");
    }
  }

  @Test
  void answer_isResentAfterAnotherFrame() throws Exception {
    CoalescedAnswer<Answer> one = share(whole);
    for (int round = 0; round < 2; round++) {
      ask(1).get(0).tell(one);
      assertThat(receive()).isEqualTo("1 page 1");
      client.send(2, new Query.Ping());
      assertThat(client.receive().reply()).isEqualTo(new Reply.Pong());
    }
  }

  @Test
  void newTable_comesBeforeAnswersThatWereMadeAfterIt() throws Exception {
    server.acceptor().serveBy(table(1));
    client.send(9, new Query.FollowTable(Optional.empty()));
    assertThat(client.receive().reply()).isEqualTo(new Reply.Table(table(1)));
    List<FakeMessages.Asked> asked = ask(4);
    CoalescedAnswer<Answer> one = share(whole);
    CompletableFuture.runAsync(
            () -> {
              asked.get(0).serve(one);
              asked.get(1).serve(one);
              CompletableFuture.runAsync(() -> server.acceptor().serveBy(table(2))).join();
              asked.get(2).serve(one);
              asked.get(3).serve(one);
            },
            asked.get(0).call().caller().thread())
        .join();

    assertThat(receive()).isEqualTo("1 page 1");
    assertThat(receive()).isEqualTo("1 ditto [2]");
    assertThat(client.receive().reply()).isEqualTo(new Reply.Table(table(2)));
    assertThat(receive()).isEqualTo("3 page 1");
    assertThat(receive()).isEqualTo("3 ditto [4]");
  }

  @Test
  void moreIdsThanOneRepeatHolds_getThePageAgain() throws Exception {
    int readers = Reply.Ditto.MAX_IDS + 3;
    CoalescedAnswer<Answer> one = share(whole);
    together(ask(readers), LongStream.range(0, readers).mapToObj(i -> one).toList());

    assertThat(receive()).isEqualTo("1 page 1");
    assertThat(((Reply.Ditto) client.receive().reply()).ids())
        .isEqualTo(LongStream.rangeClosed(2, Reply.Ditto.MAX_IDS + 1).boxed().toList());
    assertThat(receive()).isEqualTo((readers - 1) + " page 1");
    assertThat(receive()).isEqualTo("%d ditto [%d]".formatted(readers - 1, readers));
  }

  @Test
  void drainingNode_answersThemAll_beforeItCloses() throws Exception {
    List<FakeMessages.Asked> asked = ask(3);
    server.acceptor().drain();
    assertThat(client.refusal().message()).contains("is draining");
    CoalescedAnswer<Answer> one = share(whole);
    together(asked, List.of(one, one, one));

    assertThat(receive()).isEqualTo("1 page 1");
    assertThat(receive()).isEqualTo("1 ditto [2, 3]");
    assertThat(client.isEnded()).isTrue();
  }

  private List<FakeMessages.Asked> ask(int count) throws Exception {
    return ask(client, count);
  }

  private List<FakeMessages.Asked> ask(RawClient reader, int count) throws Exception {
    List<FakeMessages.Asked> asked = new ArrayList<>();
    for (int id = 1; id <= count; id++) {
      reader.ask(id, new History(new ChannelId(1), Slice.newest(), 50));
      asked.add(messages.take());
    }
    return asked;
  }

  /** Answers all requests in one event loop task. */
  private static void together(
      List<FakeMessages.Asked> asked, List<CoalescedAnswer<Answer>> answers) {
    CompletableFuture.runAsync(
            () -> {
              for (int i = 0; i < asked.size(); i++) {
                asked.get(i).serve(answers.get(i));
              }
            },
            asked.get(0).call().caller().thread())
        .join();
  }

  private String receive() throws IOException {
    return receive(client);
  }

  private static String receive(RawClient reader) throws IOException {
    ResponseFrame frame = reader.receive();
    if (frame.reply() instanceof Reply.Ditto ditto) {
      return "%d ditto %s".formatted(frame.id(), ditto.ids());
    }
    Page page = (Page) ((Reply.Answered) frame.reply()).answer();
    return "%d page %d".formatted(frame.id(), page.messages().getFirst().author());
  }

  private static CoalescedAnswer<Answer> share(EncodeOnce whole) {
    return new CoalescedAnswer<>(whole, Optional.empty(), Receipt.NONE);
  }

  private static Page page(int number) {
    Message message = Message.created(MessageId.MIN, number, Body.of("hello"));
    return new Page(List.of(message), Optional.empty(), Optional.empty(), false);
  }

  private static RangeTable table(long epoch) {
    Member member = new Member(SELF, new NodeAddress("127.0.0.1", 7_400));
    return RangeTable.of(
        EU, new Epoch(epoch, SELF), List.of(member), new int[] {0}, new int[] {-1});
  }
}
