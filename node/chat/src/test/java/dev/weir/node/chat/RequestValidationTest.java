package dev.weir.node.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.weir.client.ids.HybridClock;
import dev.weir.messages.Acknowledged;
import dev.weir.messages.Answer;
import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.AppendBatches;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Get;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Payload;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.messages.WeirException;
import dev.weir.node.region.admission.AdmissionLimits;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class RequestValidationTest {

  private static final ChannelId CHANNEL = new ChannelId(42);
  private static final MessageId ID = MessageId.floor(1_700_000_000_000L);
  private static final AdmissionLimits LIMITS = new AdmissionLimits(2, true, 1, 10, 4);

  private final Queue<CompletableFuture<Answer>> behind = new ArrayDeque<>();
  private final List<Call> calls = new ArrayList<>();
  private final HybridClock clock =
      new HybridClock(InstantSource.fixed(Instant.ofEpochMilli(1_600_000_000_000L)));
  private final RequestValidation validation =
      new RequestValidation(new Waiting(), LIMITS, clock, Duration.ofSeconds(60));

  /** Keeps each request until the test answers it. */
  private final class Waiting implements RequestHandler {
    @Override
    @SuppressWarnings("unchecked") // The test answers what the request asks for.
    public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
      CompletableFuture<Answer> stage = new CompletableFuture<>();
      behind.add(stage);
      calls.add(call);
      return ((CompletionStage<A>) stage).thenApply(done -> Served.of(done, Receipt.NONE));
    }
  }

  private Call call() {
    return Call.by(new Deadline(Long.MAX_VALUE));
  }

  private <A extends Answer> CompletableFuture<Served<A>> ask(Request<A> request) {
    return validation.handle(request, call()).toCompletableFuture();
  }

  private static void assertRefused(CompletableFuture<?> stage, ErrorCode code) {
    assertThat(stage).isCompletedExceptionally();
    assertThatThrownBy(stage::join)
        .isInstanceOf(CompletionException.class)
        .cause()
        .isInstanceOfSatisfying(WeirException.class, e -> assertThat(e.code()).isEqualTo(code));
  }

  @Test
  void content_isMeasuredInBytes() {
    assertThat(ask(append("ä".repeat(5)))).isNotDone();
    assertRefused(ask(append("ä".repeat(5) + "x")), ErrorCode.CONTENT_TOO_LARGE);
    assertThat(behind).hasSize(1);
  }

  @Test
  void payload_hasALimitOfItsOwn() {
    Body body = new Body("", Payload.of(new byte[5]));
    assertRefused(ask(new Append(CHANNEL, ID, 1, body)), ErrorCode.CONTENT_TOO_LARGE);
  }

  @Test
  void oneLargeMessage_refusesItsBatch() {
    List<Message> messages =
        List.of(
            Message.created(ID, 1, Body.of("short")),
            Message.created(new MessageId(ID.value() + 1), 1, Body.of("much too long")));
    assertRefused(ask(new AppendAll(CHANNEL, messages)), ErrorCode.CONTENT_TOO_LARGE);
    assertRefused(
        ask(new AppendBatches(List.of(new AppendAll(CHANNEL, messages)))),
        ErrorCode.CONTENT_TOO_LARGE);
  }

  /** Upgrading it to STRONG would fail the read while any region is slow or down. */
  @Test
  void tokenFromTheFuture_keepsTheReadsLevel_andCoversItselfAlone() {
    long now = clock.latestMicros();
    Get read = new Get(CHANNEL, ID);
    Call within = call().after(Tokens.of(new Token(1, 7, now + 60_000_000)));
    var _ = validation.handle(read, within);
    assertThat(calls).containsExactly(within);
    Call beyond = call().after(Tokens.of(new Token(1, 7, now + 60_000_001)));
    var _ = validation.handle(read, beyond);
    Tokens isolated = calls.getLast().tokens();
    assertThat(calls.getLast().level()).isEqualTo(ReadLevel.SESSION);
    assertThat(isolated.within(1).listed()).hasSize(1);
    assertThat(isolated.covers(within.tokens())).isFalse();
    var _ = validation.handle(read, beyond);
    assertThat(calls.getLast().tokens()).as("equal tokens coalesce").isEqualTo(isolated);
    var _ = validation.handle(read, call().after(Tokens.of(new Token(1, 7, now + 60_000_002))));
    assertThat(calls.getLast().tokens().covers(isolated)).isFalse();
  }

  /** Otherwise one wrong timestamp would spread to all clients. */
  @Test
  void writeFromTheFuture_doesNotMoveTheNodesClock() {
    long before = clock.latestMicros();
    assertThat(ID.unixMicros()).isGreaterThan(before);
    ask(append("1"));
    behind.remove().complete(new Acknowledged());
    assertThat(clock.latestMicros()).isEqualTo(before);
  }

  private static Append append(String content) {
    return new Append(CHANNEL, ID, 1, Body.of(content));
  }
}
