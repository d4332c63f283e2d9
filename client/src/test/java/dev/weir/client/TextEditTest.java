package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.client.protocol.Query;
import dev.weir.client.protocol.Reply;
import dev.weir.messages.Body;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.MessageId;
import dev.weir.messages.Payload;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.WeirException;
import java.time.Duration;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Text-only edits, blocking and asynchronous. */
@Timeout(60)
class TextEditTest extends ClientFixture {

  private static final Payload ATTACHMENT = Payload.of((byte) 7, (byte) -1);

  private final FakeChannel stored = new FakeChannel();
  private final Map<ReadLevel, FakeNode.Script> gets = new ConcurrentHashMap<>();
  private final Channel channel =
      connect(
              node((peer, frame) -> {
                Query.Ask ask = (Query.Ask) frame.query();
                (ask.request() instanceof Get ? gets.getOrDefault(ask.level(), stored) : stored)
                    .receive(peer, frame);
              }))
          .channel(42);
  private final MessageId id = channel.append(1, new Body("old", ATTACHMENT));

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void payload_stays(boolean async) {
    refuse(ReadLevel.STRONG, ErrorCode.UNAVAILABLE);
    edit(async);
    assertThat(body()).isEqualTo(new Body("new", ATTACHMENT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void payloadThatOnlyAnotherRegionHas_stays(boolean async) {
    gets.put(
        ReadLevel.SESSION, (peer, frame) -> peer.answer(frame.id(), new Found(Optional.empty())));
    edit(async);
    assertThat(body()).isEqualTo(new Body("new", ATTACHMENT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void failedRead_writesNothing(boolean async) {
    refuse(ReadLevel.SESSION, ErrorCode.OVERLOADED);
    assertThatThrownBy(() -> edit(async))
        .matches(e -> WeirException.of(e).code() == ErrorCode.OVERLOADED);
    assertThat(body()).isEqualTo(new Body("old", ATTACHMENT));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void clientThatMayNotRead_stillEdits(boolean async) {
    refuse(ReadLevel.SESSION, ErrorCode.FORBIDDEN);
    edit(async);
    assertThat(body()).isEqualTo(Body.of("new"));
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void replicaThatIsDown_stopsNoEdit(boolean async) {
    gets.put(
        ReadLevel.SESSION, (peer, frame) -> peer.answer(frame.id(), new Found(Optional.empty())));
    refuse(ReadLevel.STRONG, ErrorCode.UNAVAILABLE);
    edit(async);
    assertThat(body().content()).isEqualTo("new");
  }

  private void edit(boolean async) {
    if (async) {
      channel.editAsync(id, "new").toCompletableFuture().join();
    } else {
      channel.edit(id, "new");
    }
  }

  private void refuse(ReadLevel level, ErrorCode code) {
    gets.put(
        level,
        (peer, frame) -> peer.reply(frame.id(), new Reply.Refused(code, "refused", Duration.ZERO)));
  }

  private Body body() {
    return channel.latest(1).messages().get(0).body();
  }
}
