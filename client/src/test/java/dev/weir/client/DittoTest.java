package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.protocol.Feature;
import dev.weir.client.protocol.Reply;
import dev.weir.client.protocol.RequestFrame;
import dev.weir.messages.Body;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.Slice;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** DITTO frames, which repeat one answer for many requests of a connection. */
class DittoTest extends ClientFixture {

  private static final int READERS = 5;

  private interface Answering {
    void answer(FakeNode.Peer peer, List<Long> ids) throws IOException;
  }

  @Test
  void hello_offersRepeatedAnswers() {
    FakeNode node = node(FakeNode.ACKNOWLEDGE);
    connect(node);
    assertThat(node.features()).singleElement().matches(named -> named.contains(Feature.DITTO));
  }

  @Test
  void repeatedAnswer_isSharedByItsRequests() throws Exception {
    List<Page> pages =
        pages((peer, ids) -> {
          peer.answer(ids.get(0), page(1));
          peer.reply(ids.get(0), new Reply.Ditto(List.of(ids.get(1), ids.get(2))));
          peer.answer(ids.get(3), page(3));
          // The last id is unknown, like that of a timed-out request.
          peer.reply(ids.get(3), new Reply.Ditto(List.of(ids.get(4), 4_711L)));
        });
    assertThat(pages).containsExactly(page(1), page(1), page(1), page(3), page(3));
    assertThat(pages.get(1)).isSameAs(pages.get(0));
  }

  @Test
  void repeatWithoutAPreviousAnswer_breaksTheConnection_andRequestsAreResent() throws Exception {
    Answering ofAnother =
        (peer, ids) -> {
          peer.answer(ids.get(0), page(1));
          peer.reply(ids.get(1), new Reply.Ditto(List.of(ids.get(2))));
        };
    Answering ofARefusal =
        (peer, ids) -> {
          peer.answer(ids.get(0), page(1));
          peer.reply(4_711, new Reply.Refused(ErrorCode.OVERLOADED, "busy", Duration.ZERO));
          peer.reply(4_711, new Reply.Ditto(List.of(ids.get(2))));
        };
    for (Answering wrong : List.of(ofAnother, ofARefusal)) {
      assertThat(pages(wrong)).containsExactly(page(1), page(2), page(2), page(2), page(2));
    }
  }

  /** Returns each reader's page. A retried request gets page 2. */
  private List<Page> pages(Answering answering) throws Exception {
    List<Long> ids = new ArrayList<>();
    FakeNode node =
        node((peer, frame) -> {
          if (ids.size() == READERS) {
            peer.answer(frame.id(), page(2));
            return;
          }
          ids.add(frame.id());
          if (ids.size() == READERS) {
            answering.answer(peer, ids);
          }
        });
    WeirClient client = connect(node);
    client.setReadSharing(false);
    List<CompletableFuture<Page>> answers = new ArrayList<>();
    for (int i = 0; i < READERS; i++) {
      History request = new History(CHANNEL, Slice.newest(), 50);
      answers.add(client.history(request, client.call()).toCompletableFuture());
    }
    List<Page> pages = new ArrayList<>();
    for (CompletableFuture<Page> each : answers) {
      pages.add(answer(each));
    }
    assertThat(node.requests().stream().map(RequestFrame::query).distinct()).hasSize(1);
    return pages;
  }

  private static Page page(int number) {
    Message message = Message.created(new MessageId(number), number, Body.of("hello"));
    return new Page(List.of(message), Optional.empty(), Optional.empty(), false);
  }
}
