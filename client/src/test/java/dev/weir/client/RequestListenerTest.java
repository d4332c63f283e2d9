package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.ErrorCode;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Test;

class RequestListenerTest extends ClientFixture {

  private final List<String> heard = new CopyOnWriteArrayList<>();
  private final RequestListener recording =
      (operation, elapsed, error) ->
          heard.add(operation + " " + error.map(Enum::name).orElse("ok"));

  @Test
  void eachRequest_isReportedOnce_beforeItsResult() throws Exception {
    WeirClient client = connect(node(FakeNode.ACKNOWLEDGE));
    client.addListener(recording);

    answer(send(client, 1));
    client.session().channel(CHANNEL).delete(ID);

    assertThat(heard).containsExactly("append ok", "delete ok");
  }

  @Test
  void failures_areReported_alsoOfAnAppendThatGotNoId() {
    WeirClient client = connect(node(FakeNode.SILENCE));
    client.addListener(recording);
    client.close();

    assertFails(
        client.channel(CHANNEL).latestAsync(1).toCompletableFuture(), ErrorCode.CLIENT_CLOSED);
    assertFails(
        client.channel(CHANNEL).appendAsync(1, "hello").toCompletableFuture(),
        ErrorCode.CLIENT_CLOSED);

    assertThat(heard).containsExactly("history CLIENT_CLOSED", "generate_id CLIENT_CLOSED");
  }

  @Test
  void failingListener_affectsNeitherTheRequestNorOtherListeners() throws Exception {
    WeirClient client = connect(node(FakeNode.ACKNOWLEDGE));
    client.addListener((operation, elapsed, error) -> {
      throw new IllegalStateException("thrown on purpose");
    });
    client.addListener(recording);

    answer(send(client, 1));

    assertThat(heard).containsExactly("append ok");
  }
}
