package dev.weir.chaos.bench.load;

import dev.weir.chaos.cluster.Eventually;
import dev.weir.messages.Ticker;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * One benchmark round that shows how a hot partition affects unrelated requests. The crowd, many
 * callers in a closed loop, causes the load. The bystander sends the unrelated requests at a fixed
 * rate. Each sends from its own thread. A bystander's request that fails counts with the time until
 * its failure.
 *
 * @param onset the bystander from 100 ms before the crowd's start until 250 ms after it
 * @param bystander the bystander from then on
 * @param failures the bystander's failures in both periods
 */
public record CrowdRound(
    RoundResult crowd, RoundResult onset, RoundResult bystander, List<String> failures) {

  private static final Duration HEAD_START = Duration.ofMillis(100);

  /** Reported apart, because its weight in a percentile would depend on the round's length. */
  private static final Duration ONSET = Duration.ofMillis(250);

  private static final Executor OWN_THREAD = task -> Thread.ofPlatform().daemon().start(task);

  /** Without a pause, refused callers would take all CPU time. */
  private static final Executor AFTER_PAUSE =
      CompletableFuture.delayedExecutor(50, TimeUnit.MILLISECONDS, Runnable::run);

  /** Runs both loads, and blocks until all their requests have ended. */
  public static CrowdRound run(
      ClosedLoopLoad callers,
      RequestSender crowd,
      OpenLoopLoad pace,
      RequestSender bystander,
      Duration window,
      Ticker ticker) {
    Queue<String> failures = new ConcurrentLinkedQueue<>();
    AtomicLong sent = new AtomicLong();
    RequestSender noting =
        _ ->
            bystander
                .send(sent.getAndIncrement())
                .handle((_, failure) -> failure != null && failures.add(failure.toString()));
    var onset =
        CompletableFuture.supplyAsync(
            () -> pace.run(noting, HEAD_START.plus(ONSET), ticker), OWN_THREAD);
    Eventually.sleep(HEAD_START, ticker);
    var crowded =
        CompletableFuture.supplyAsync(
            () -> callers.run(new Pausing(crowd), ONSET.plus(window), ticker), OWN_THREAD);
    Eventually.sleep(ONSET, ticker);
    RoundResult measured = pace.run(noting, window, ticker);
    return new CrowdRound(crowded.join(), onset.join(), measured, List.copyOf(failures));
  }

  /** Runs a crowd without a bystander. Blocks. */
  public static CrowdRound alone(
      ClosedLoopLoad callers, RequestSender crowd, Duration window, Ticker ticker) {
    RoundResult none = new RequestCounts().sample(window.toNanos(), 0);
    return new CrowdRound(callers.run(new Pausing(crowd), window, ticker), none, none, List.of());
  }

  /** Adds up the rounds of one side. */
  public static CrowdRound total(List<CrowdRound> rounds) {
    return new CrowdRound(
        RoundResult.total(rounds.stream().map(CrowdRound::crowd).toList()),
        RoundResult.total(rounds.stream().map(CrowdRound::onset).toList()),
        RoundResult.total(rounds.stream().map(CrowdRound::bystander).toList()),
        rounds.stream().flatMap(round -> round.failures.stream()).toList());
  }

  /** Delays each failure, and with it the caller's next request. */
  private record Pausing(RequestSender requests) implements RequestSender {

    @Override
    public CompletionStage<?> send(long number) {
      return requests
          .send(number)
          .exceptionallyComposeAsync(CompletableFuture::failedFuture, AFTER_PAUSE);
    }

    @Override
    public RequestSender forCaller(int caller) {
      return new Pausing(requests.forCaller(caller));
    }
  }
}
