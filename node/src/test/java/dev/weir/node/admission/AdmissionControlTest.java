package dev.weir.node.admission;

import static org.assertj.core.api.Assertions.assertThat;

import dev.weir.messages.Answer;
import dev.weir.messages.Append;
import dev.weir.messages.AppendAll;
import dev.weir.messages.Body;
import dev.weir.messages.Call;
import dev.weir.messages.Caller;
import dev.weir.messages.Deadline;
import dev.weir.messages.DeleteBulk;
import dev.weir.messages.ErrorCode;
import dev.weir.messages.Found;
import dev.weir.messages.Get;
import dev.weir.messages.History;
import dev.weir.messages.Message;
import dev.weir.messages.MessageId;
import dev.weir.messages.Page;
import dev.weir.messages.ReadLevel;
import dev.weir.messages.Receipt;
import dev.weir.messages.Request;
import dev.weir.messages.RequestHandler;
import dev.weir.messages.Served;
import dev.weir.messages.Slice;
import dev.weir.messages.WeirException;
import dev.weir.topology.ChannelId;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AdmissionControlTest {

  private static final ChannelId CHANNEL = new ChannelId(1);
  private static final MessageId ID = MessageId.floor(1_700_000_000_000L);
  private static final Get GET = new Get(CHANNEL, ID);
  private static final Call CALL = Call.by(new Deadline(1L << 60));
  private static final Call EVENTUAL = CALL.at(ReadLevel.EVENTUAL);
  private static final Call REGIONAL = CALL.stay();
  private static final int LIMIT = 10;
  private static final long MILLI = 1_000_000;
  private static final Page LARGE =
      new Page(
          List.of(Message.created(ID, 1, Body.of("x".repeat(500_000)))),
          Optional.empty(),
          Optional.empty(),
          false);

  /** A distinct client. */
  private static final class Named implements Caller {
    @Override
    public boolean isGone() {
      return false;
    }
  }

  private final Queue<CompletableFuture<Object>> behind = new ArrayDeque<>();
  private final List<String> refusals = new ArrayList<>();
  private long nowNanos = -7;
  private boolean failsAtOnce;
  private AdmissionControl work = handler(new AdmissionLimits(LIMIT, false, 1, 1, 0));

  private AdmissionControl handler(AdmissionLimits limits) {
    return new AdmissionControl(
        new Waiting(),
        0,
        limits,
        Duration.ofSeconds(1),
        new AdmissionControl.Dependencies(
            () -> nowNanos,
            new Random(1),
            (priority, reason) -> refusals.add(priority + " " + reason)));
  }

  /** Keeps each request until the test answers it. */
  private final class Waiting implements RequestHandler {
    @Override
    @SuppressWarnings("unchecked") // The answer is never inspected.
    public <A extends Answer> CompletionStage<Served<A>> handle(Request<A> request, Call call) {
      CompletableFuture<Object> stage = new CompletableFuture<>();
      if (failsAtOnce) {
        stage.completeExceptionally(new WeirException(ErrorCode.UNAVAILABLE, "no node"));
      } else {
        behind.add(stage);
      }
      return (CompletionStage<Served<A>>) (CompletionStage<?>) stage;
    }
  }

  private CompletableFuture<?> ask(Call call) {
    return work.handle(GET, call).toCompletableFuture();
  }

  /** Sends requests and returns how many start at once. */
  private int begun(Call call, int asked) {
    int before = behind.size();
    for (int i = 0; i < asked; i++) {
      ask(call);
    }
    return behind.size() - before;
  }

  /** Answers one request of each priority, because an unknown client gets fewer slots. */
  private void meet() {
    for (Call call : List.of(CALL, REGIONAL, EVENTUAL)) {
      ask(call);
      answer();
    }
  }

  private void answer() {
    behind.remove().complete(Served.of(new Found(Optional.empty()), Receipt.NONE));
  }

  @Test
  void eachPriority_hasItsPart_andLeavesTheRest() {
    meet();
    assertThat(begun(EVENTUAL, 9)).isEqualTo(6);
    assertThat(begun(REGIONAL, 2)).isEqualTo(2);
    assertThat(begun(CALL, 5)).isEqualTo(2);
    assertThat(work.count()).isEqualTo(LIMIT);
    assertThat(work.count(Priority.DEFERRABLE)).isEqualTo(6);
    assertThat(work.waiting(Priority.DEFERRABLE)).isEqualTo(3);
    assertThat(refusals).isEmpty();
  }

  @Test
  void highestPriority_isNext() {
    meet();
    List<String> order = new ArrayList<>();
    begun(CALL, LIMIT);
    ask(EVENTUAL).thenRun(() -> order.add("deferrable"));
    ask(CALL).thenRun(() -> order.add("home"));
    while (!behind.isEmpty()) {
      answer();
    }
    assertThat(order).containsExactly("home", "deferrable");
  }

  @Test
  void otherRegion_entersBySteps_asTimePasses() {
    meet();
    assertThat(begun(REGIONAL, 10)).isEqualTo(2);
    nowNanos += 1_000 * MILLI;
    work.tick();
    assertThat(behind).hasSize(4);
    nowNanos += 1_000 * MILLI;
    work.tick();
    assertThat(behind).hasSize(8);
    assertThat(refusals).isEmpty();
  }

  @Test
  void requestThatHasWaitedInVain_isRefused_beforeItsClientLeaves() {
    meet();
    begun(CALL, LIMIT);
    CompletableFuture<?> waits = ask(CALL.within(new Deadline(nowNanos + 100 * MILLI)));
    nowNanos += 70 * MILLI;
    work.tick();
    assertThat(waits).isNotDone();
    nowNanos += 10 * MILLI;
    work.tick();
    assertRefused(waits);
    assertThat(refusals).containsExactly("HOME LIMIT");
    answer();
    assertThat(behind).as("it is not begun any more").hasSize(LIMIT - 1);
  }

  private static void assertRefused(CompletableFuture<?> refused) {
    assertThat(refused).isCompletedExceptionally();
    assertThat(WeirException.of(refused.exceptionNow()))
        .satisfies(e -> {
          assertThat(e.code()).isEqualTo(ErrorCode.OVERLOADED);
          assertThat(e.retryAfter()).isBetween(RetryAfterHint.MIN, RetryAfterHint.MAX);
        });
  }

  /** A slot becomes free every 2 ms. */
  @Test
  void standingQueue_admitsFewerAndFewer() {
    work = handler(new AdmissionLimits(8_192, true, 1, 1, 0));
    Call unmeasured = CALL.at(ReadLevel.STRONG);
    meet();
    assertThat(begun(unmeasured, 64 + 4_000)).isEqualTo(64);
    answerOneIn(2, 1_000);
    Call hasFour = unmeasured.within(new Deadline(nowNanos + 4_000 * MILLI));
    assertRefused(ask(hasFour));
    answerOneIn(2, 1_600);
    assertThat(work.waiting(Priority.HOME)).isEqualTo(1_400);
    assertThat(ask(unmeasured)).as("a queue that serves all is no overload").isNotDone();
    begun(hasFour, 200);
    assertRefused(ask(unmeasured));
    answerOneIn(2, 1_150);
    assertRefused(ask(unmeasured.within(new Deadline(nowNanos + 1_000 * MILLI))));
    assertThat(ask(unmeasured)).isNotDone();
  }

  private void answerOneIn(long millis, int times) {
    for (int i = 0; i < times; i++) {
      nowNanos += millis * MILLI;
      answer();
    }
  }

  /** Bulk deletes may take many seconds each, and some are always queued. */
  @Test
  void slowBulkWork_saysNothingOfTheTimeThatAReadNeeds() {
    work = handler(new AdmissionLimits(200, false, 1, 1, 0));
    Call bulk = CALL.with(new Named());
    DeleteBulk delete = new DeleteBulk(CHANNEL, new DeleteBulk.Before(ID), 1L << 60);
    meet();
    for (int i = 0; i < 250; i++) {
      work.handle(delete, bulk);
    }
    for (int i = 0; i < 50; i++) {
      nowNanos += 5_000 * MILLI;
      answer();
    }
    assertThat(work.waiting(Priority.DEFERRABLE)).isPositive();
    CompletableFuture<?> read = ask(CALL.within(new Deadline(nowNanos + 1_000 * MILLI)));
    assertThat(read).isNotDone();
    assertThat(refusals).isEmpty();
  }

  /** Thousands of them would not fit into the node's memory. */
  @Test
  void largeWrites_waitWhileThereIsMemory_andSmallOnesInAnyCase() {
    work = handler(new AdmissionLimits(4_096, true, 1, 1, 0));
    meet();
    begun(CALL, 64);
    Append large = new Append(CHANNEL, ID, 1, Body.of("x".repeat(1_000_000)));
    for (int i = 0; i < 100; i++) {
      work.handle(large, CALL);
    }
    assertThat(work.waiting()).isEqualTo(33);
    assertThat(ask(CALL)).isNotDone();
    while (!behind.isEmpty()) {
      answer();
    }
    begun(CALL, 64);
    assertThat(work.handle(large, CALL).toCompletableFuture()).isNotDone();
  }

  /** Immediate retries must not recurse either. */
  @Test
  void databaseThatFailsAtOnce_isAskedAgainByThousands() {
    work = handler(new AdmissionLimits(8_192, true, 1, 1, 0));
    meet();
    List<CompletableFuture<?>> all = new ArrayList<>();
    int[] deepest = new int[1];
    for (int i = 0; i < 4_000; i++) {
      all.add(
          ask(CALL)
              .exceptionallyCompose(failure -> {
                deepest[0] = Math.max(deepest[0], new Throwable().getStackTrace().length);
                return work.handle(GET, CALL).thenApply(served -> null);
              }));
    }
    failsAtOnce = true;
    answer();
    behind.remove().completeExceptionally(new WeirException(ErrorCode.UNAVAILABLE, "no node"));
    assertThat(deepest[0]).isLessThan(200);
    assertThat(work.waiting()).isZero();
    assertThat(work.count()).isEqualTo(behind.size());
  }

  /** Each answer starts the next request iteratively, without recursion. */
  @Test
  void databaseThatFailsAtOnce_endsAQueueOfThousands() {
    work = handler(new AdmissionLimits(8_192, true, 1, 1, 0));
    meet();
    List<CompletableFuture<?>> all = new ArrayList<>();
    for (int i = 0; i < 4_000; i++) {
      all.add(ask(CALL));
    }
    assertThat(behind).hasSize(64);
    failsAtOnce = true;
    answer();
    assertThat(all.stream().filter(CompletableFuture::isCompletedExceptionally).count())
        .isEqualTo(4_000 - 64);
  }

  /** A large answer counts as several requests. */
  @Test
  void clientOfLargePages_hasFewInFlight_andLeavesCapacityForOthers() {
    work = handler(new AdmissionLimits(256, false, 1, 1, 0));
    Call greedy = CALL.with(new Named());
    Call other = CALL.with(new Named());
    assertThat(begun(greedy, 1)).isEqualTo(1);
    behind.remove().complete(Served.of(LARGE, Receipt.NONE));
    assertThat(begun(greedy, 100)).isEqualTo(8);
    assertThat(begun(other, 1)).isEqualTo(1);
    behind.clear();
    begun(other, 200);
    assertThat(behind).hasSize(127);
  }

  @Test
  void clientsThatFillTheQueue_leaveCapacityForAnother() {
    work = handler(new AdmissionLimits(4_096, true, 1, 1, 0));
    RequestHandler node = new InFlightLimitHandler(work, 4_096);
    List<Call> greedy = Stream.generate(() -> CALL.with(new Named())).limit(8).toList();
    for (int i = 0; i < 1_024; i++) {
      greedy.forEach(call -> node.handle(GET, call));
    }
    assertThat(node.handle(GET, CALL.with(new Named())).toCompletableFuture()).isNotDone();
  }

  @Test
  void failures_freeCapacityToo() {
    ask(CALL);
    behind.remove().completeExceptionally(new IllegalStateException());
    assertThat(work.count()).isZero();
    assertThat(work.count(Priority.HOME)).isZero();
  }

  @Test
  void priority_dependsOnOperationAndOrigin() {
    Append append = new Append(CHANNEL, ID, 1, Body.of(""));
    AppendAll all = new AppendAll(CHANNEL, List.of(Message.created(ID, 1, Body.of(""))));
    History history = new History(CHANNEL, Slice.newest(), 1);
    assertThat(Priority.of(append, EVENTUAL)).isEqualTo(Priority.HOME);
    assertThat(Priority.of(append, REGIONAL)).isEqualTo(Priority.OTHER_REGION);
    assertThat(Priority.of(history, CALL.at(ReadLevel.STRONG))).isEqualTo(Priority.HOME);
    assertThat(Priority.of(history, REGIONAL)).isEqualTo(Priority.OTHER_REGION);
    assertThat(Priority.of(history, EVENTUAL.stay())).isEqualTo(Priority.DEFERRABLE);
    assertThat(Priority.of(all, CALL)).isEqualTo(Priority.DEFERRABLE);
  }

  @Test
  void answersThatTakeTooLong_lowerTheLimit() {
    work = handler(new AdmissionLimits(4_096, true, 16, 1, 0));
    answerAll(CALL, 10, null);
    assertThat(work.limit()).isGreaterThanOrEqualTo(64);
    answerAll(CALL, 2_000, null);
    assertThat(work.limit()).isLessThan(30);
  }

  @Test
  void timeouts_lowerTheLimit() {
    work = handler(new AdmissionLimits(4_096, true, 16, 1, 0));
    answerAll(CALL, 10, null);
    answerAll(CALL, 2_000, ErrorCode.UNAVAILABLE);
    assertThat(work.limit()).isLessThan(30);
  }

  @Test
  void outcomeUnrelatedToDatabaseLoad_isNotMeasured() {
    work = handler(new AdmissionLimits(4_096, true, 16, 1, 0));
    answerAll(CALL, 10, null);
    answerAll(CALL, 2_000, ErrorCode.OVERLOADED);
    answerAll(CALL, 2_000, ErrorCode.INVALID_ARGUMENT);
    answerAll(CALL.at(ReadLevel.STRONG), 2_000, null);
    answerAll(CALL, 1, ErrorCode.UNAVAILABLE);
    assertThat(work.limit()).isGreaterThanOrEqualTo(64);
  }

  /** Runs two rounds of 100 requests with the given latency. */
  private void answerAll(Call call, long millis, @Nullable ErrorCode code) {
    for (int round = 0; round < 2; round++) {
      begun(call, 100);
      nowNanos += millis * MILLI;
      while (!behind.isEmpty()) {
        if (code == null) {
          answer();
        } else {
          behind.remove().completeExceptionally(new WeirException(code, "failed"));
        }
      }
    }
  }
}
