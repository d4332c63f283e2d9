package dev.weir.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.client.ScriptedNode.Health;
import dev.weir.client.ScriptedNode.HeldRequest;
import dev.weir.client.protocol.Reply;
import dev.weir.client.transport.Flights;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Deadline;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.messages.Slice;
import dev.weir.messages.Token;
import dev.weir.messages.Tokens;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Identical reads of one client coalesce into one request, in virtual time. */
class FlightsTest {

  private static final History NEWEST = new History(new ChannelId(42), Slice.newest(), 50);
  private static final long NOW_MICROS = 1_767_225_600_000_000L;
  private static final Token ANSWERED = new Token(0, 1, NOW_MICROS);

  /** The fake network takes only a few bytes per round trip. */
  private static final Duration ALL_SENT = Duration.ofMillis(30);

  private final VirtualTime time = new VirtualTime();
  private final FakePlatform platform = new FakePlatform(time, 1);
  private final ScriptedNode node = platform.node("eu-1");
  private final List<HeldRequest> requests = node.held();
  private WeirClient client = connect(config -> config);

  @Test
  void identicalReads_shareOneRequestAndOnePage() {
    List<CompletableFuture<Page>> reads = reads(1_000);
    time.passMillis(1);
    assertThat(client.inFlight()).isEqualTo(1_000);

    answer(0, 7);

    assertThat(requests).hasSize(1);
    assertThat(reads).allMatch(read -> read.getNow(Page.EMPTY) == reads.get(0).join());
    assertThat(client.sharedReads()).isEqualTo(999);
    assertThat(client.inFlight()).isZero();
  }

  /** Another process may have written through the node since the first request was served. */
  @Test
  void read_neverGetsTheAnswerOfAnEarlierRequest() {
    CompletableFuture<Page> early = read(client.call());
    time.passMillis(1);
    CompletableFuture<Page> late = read(client.call());

    answer(0, 7);
    assertThat(late).isNotDone();
    answer(1, 8);

    assertThat(authorOf(early)).isEqualTo(7);
    assertThat(authorOf(late)).isEqualTo(8);
  }

  @Test
  void request_carriesTheTokensOfAllWaiters() {
    read(new Token(0, 1, 10));
    read(new Token(0, 1, 30));
    read(new Token(0, 2, 20));
    time.advance(ALL_SENT);

    assertThat(requests).hasSize(1);
    assertThat(requests.get(0).ask().tokens().listed())
        .containsExactly(new Token(0, 1, 30), new Token(0, 2, 20));
  }

  @Test
  void everySession_learnsTheAnswersToken() {
    List<Session> sessions = List.of(client.session(), client.session());
    sessions.forEach(session -> session.history(NEWEST, client.call()));
    answer(0, 7);

    assertThat(sessions)
        .allSatisfy(session ->
            assertThat(SerializedSession.parse(session.token()).tokens().listed())
                .containsExactly(ANSWERED));
  }

  @Test
  void tokensThatDoNotFit_goIntoASecondRequest() {
    IntStream.rangeClosed(0, Tokens.MAX).forEach(each -> read(new Token(0, each, 10)));
    time.advance(ALL_SENT);

    assertThat(requests).extracting(each -> each.ask().tokens().listed().size()).contains(16, 1);
    assertThat(requests).noneMatch(each -> each.ask().tokens().more());
  }

  @Test
  void remoteOrFutureToken_staysOutOfOtherSessionsRequests() {
    List<Token> tokens =
        List.of(new Token(0, 1, 10), new Token(1, 2, 10), new Token(0, 1, NOW_MICROS + 2_000_000));
    tokens.forEach(this::read);
    time.advance(ALL_SENT);

    assertThat(requests)
        .extracting(each -> each.ask().tokens())
        .containsExactlyElementsOf(tokens.stream().map(Tokens::of).toList());
  }

  @Test
  void readsThatDiffer_orNeedTheirOwnRequest_goAlone() {
    send(client.call());
    send(client.call().at(ReadLevel.EVENTUAL));
    client.history(new History(NEWEST.channel(), Slice.newest(), 49), client.call());
    for (int i = 0; i < 2; i++) {
      send(client.call().at(ReadLevel.STRONG));
      send(client.call().explain());
      send(client.call().forward());
      send(client.call().stay());
      send(client.call().after(new Tokens(List.of(), true)));
    }
    time.advance(ALL_SENT);

    assertThat(requests).hasSize(13);
    send(within(9));
    send(within(9));
    time.passMillis(1);
    assertThat(client.sharedReads()).isZero();
  }

  @Test
  void sampledReads_keepTheirOwnTraces() {
    String header = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01";
    client = connect(config -> config.withTrace(() -> header));
    reads(2);
    time.advance(ALL_SENT);

    assertThat(requests).hasSize(2);
  }

  @Test
  void withoutSharing_everyReadIsSent() {
    client.setReadSharing(false);
    reads(10);
    time.advance(ALL_SENT);

    assertThat(requests).hasSize(10);
  }

  @Test
  void eachWaiter_keepsItsDeadline() {
    long begun = time.nowNanos();
    TimedOutcome leader = new TimedOutcome(time, read(within(20)));
    TimedOutcome patient = new TimedOutcome(time, read(within(150)));
    TimedOutcome other = new TimedOutcome(time, read(within(50)));
    time.passMillis(100);
    assertThat(client.inFlight()).isEqualTo(1);

    answer(0, 7);

    assertThat(requests).hasSize(1);
    assertThat(leader.failure()).contains(ErrorCode.DEADLINE_EXCEEDED);
    assertThat(leader.atNanos() - begun).isEqualTo(20_000_000);
    assertThat(other.atNanos() - begun).isEqualTo(50_000_000);
    assertThat(patient.isGood()).isTrue();
  }

  /** A node may wait half the request's time for a remote region, and then degrade its answer. */
  @Test
  void hurriedReadWithTokens_sharesOnlyWithSimilarDeadlines() {
    Tokens remote = Tokens.of(new Token(1, 2, 10));
    for (long millis : List.of(140L, 190L, 250L, 800L, 5_000L)) {
      send(within(millis).after(remote));
    }
    time.advance(ALL_SENT);

    assertThat(requests).hasSize(3);
    assertThat(client.sharedReads()).isEqualTo(2);
  }

  @Test
  void withoutANode_everyWaiterIsToldSo() {
    node.mood(Health.DOWN);
    time.passMillis(10);
    TimedOutcome early = new TimedOutcome(time, read(within(20)));
    TimedOutcome late = new TimedOutcome(time, read(within(50)));
    time.passMillis(50);

    assertThat(early.failure()).contains(ErrorCode.NOT_CONNECTED);
    assertThat(late.failure()).contains(ErrorCode.NOT_CONNECTED);
  }

  @Test
  void refusal_reachesEachWaiterInItsOwnException() {
    List<WeirException> failures = new ArrayList<>();
    for (CompletionStage<Page> read : reads(2)) {
      read.whenComplete((page, e) -> failures.add(WeirException.of(e)));
    }
    time.passMillis(1);
    requests.get(0).reply(new Reply.Refused(ErrorCode.OVERLOADED, "busy", Duration.ofSeconds(2)));
    time.passMillis(1);

    assertThat(failures).hasSize(2).doesNotHaveDuplicates();
    assertThat(failures).extracting(WeirException::code).containsOnly(ErrorCode.OVERLOADED);
    assertThat(failures).extracting(WeirException::retryAfter).containsOnly(Duration.ofSeconds(2));
  }

  @Test
  void cancelledOrThrowingWaiter_harmsNoOther() {
    List<CompletableFuture<Page>> reads = reads(3);
    reads.get(0).cancel(true);
    CompletableFuture<Void> unused =
        reads
            .get(1)
            .thenRun(() -> {
              throw new AssertionError("a callback's defect");
            });
    answer(0, 7);

    assertThat(authorOf(reads.get(2))).isEqualTo(7);
    assertThat(client.inFlight()).isZero();
  }

  @Test
  void behindManyIdenticalRequests_readsGatherForAMillisecond() {
    readEvery100Micros(Flights.MAX_SENT + 9);
    assertThat(client.sharedReads()).isZero();

    time.advance(Duration.ofNanos(100_000));

    assertThat(client.sharedReads()).isEqualTo(8);
    time.advance(ALL_SENT);
    assertThat(requests).hasSize(Flights.MAX_SENT + 1);
  }

  @Test
  void answer_sendsTheHeldFlight_withTheReaderThatAsksAgain() {
    client.history(NEWEST, client.call()).thenRun(() -> send(client.call()));
    time.advance(ALL_SENT);
    readEvery100Micros(Flights.MAX_SENT);

    requests.get(0).reply(page(7));
    time.advance(Duration.ofNanos(FakePlatform.LATENCY_NANOS));

    assertThat(client.sharedReads()).isEqualTo(1);
  }

  @Test
  void largeFlight_letsItsFirstReadersAskAgain_beforeItNotifiesTheRest() {
    List<Long> sharedSoFar = new ArrayList<>();
    for (CompletionStage<Page> read : reads(200)) {
      read.thenRun(() -> {
        sharedSoFar.add(client.sharedReads());
        send(client.call());
      });
    }

    answer(0, 7);

    assertThat(sharedSoFar).hasSize(200).startsWith(199L);
    assertThat(sharedSoFar).endsWith(199L + Flights.FIRST_NOTIFIED - 1);
    assertThat(client.sharedReads()).isEqualTo(199 + 198);
  }

  @Test
  void waiters_countAgainstTheInFlightLimit() {
    client = connect(config -> config.withLimits(new ClientConfig.Limits(3, 2 << 20, 3)));
    List<CompletableFuture<Page>> reads = reads(3);
    TimedOutcome excess = new TimedOutcome(time, read(client.call()));
    assertThat(excess.failure()).contains(ErrorCode.TOO_MANY_REQUESTS);

    answer(0, 7);

    assertThat(reads).allMatch(read -> authorOf(read) == 7);
  }

  @Test
  void close_failsSentAndHeldWaiters() {
    List<CompletableFuture<Page>> reads = reads(2);
    reads.addAll(readEvery100Micros(Flights.MAX_SENT + 2));
    List<TimedOutcome> outcomes = reads.stream().map(read -> new TimedOutcome(time, read)).toList();

    client.close();

    assertThat(outcomes)
        .extracting(TimedOutcome::failure)
        .containsOnly(Optional.of(ErrorCode.CLIENT_CLOSED));
    assertThat(client.inFlight()).isZero();
  }

  private WeirClient connect(UnaryOperator<ClientConfig> change) {
    node.mood(Health.SLOW);
    ClientConfig config = ClientConfig.of(List.of(node.contact())).withCallbacks(Runnable::run);
    WeirClient connected = WeirClient.on(change.apply(config), platform);
    time.passMillis(10);
    return connected;
  }

  private Call within(long millis) {
    return Call.by(Deadline.in(Duration.ofMillis(millis), platform.ticker()));
  }

  private CompletableFuture<Page> read(Call call) {
    return client.history(NEWEST, call).toCompletableFuture();
  }

  private void send(Call call) {
    client.history(NEWEST, call);
  }

  private void read(Token seen) {
    send(client.call().after(Tokens.of(seen)));
  }

  private List<CompletableFuture<Page>> reads(int count) {
    return new ArrayList<>(IntStream.range(0, count).mapToObj(i -> read(client.call())).toList());
  }

  private List<CompletableFuture<Page>> readEvery100Micros(int count) {
    List<CompletableFuture<Page>> reads = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      reads.add(read(client.call()));
      time.advance(Duration.ofNanos(100_000));
    }
    return reads;
  }

  /** Answers a request with a page that tests identify by its author. */
  private void answer(int request, long author) {
    time.advance(ALL_SENT);
    requests.get(request).reply(page(author));
    time.passMillis(1);
  }

  private static Reply page(long author) {
    MessageId id = MessageId.floor(NOW_MICROS / 1_000);
    List<Message> messages = List.of(Message.created(id, author, Body.of("hello")));
    Page page = new Page(messages, Optional.empty(), Optional.of(new Slice.After(id)), false);
    return new Reply.Answered(page, Receipt.of(ANSWERED));
  }

  private static long authorOf(CompletableFuture<Page> read) {
    assertThat(read).isCompleted();
    return read.join().messages().get(0).author();
  }
}
